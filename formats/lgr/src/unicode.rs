//! Unicode properties as explicit sets.

use icu_properties::{
    CodePointMapData, CodePointSetData, PropertyParser,
    props::{
        BidiClass, CanonicalCombiningClass, ChangesWhenNfkcCasefolded, DefaultIgnorableCodePoint,
        GeneralCategory, GeneralCategoryGroup, HangulSyllableType, IndicSyllabicCategory, JoiningType,
        Script,
    },
};
use registry::idn::{CharSet, IdnaProperties};
use std::{ops::RangeInclusive, sync::LazyLock};

/// Permitted whatever their properties are: the hyphen, the joiners, and the exceptions of RFC 5892 section 2.6.
const ALWAYS: [RangeInclusive<u32>; 11] = [
    0x002D..=0x002D,
    0x00B7..=0x00B7,
    0x00DF..=0x00DF,
    0x0375..=0x0375,
    0x03C2..=0x03C2,
    0x05F3..=0x05F4,
    0x06FD..=0x06FE,
    0x0F0B..=0x0F0B,
    0x200C..=0x200D,
    0x3007..=0x3007,
    0x30FB..=0x30FB,
];

/// The other exceptions, and the ignorable blocks of section 2.4.
const NEVER: [RangeInclusive<u32>; 7] = [
    0x0640..=0x0640,
    0x07FA..=0x07FA,
    0x302E..=0x302F,
    0x3031..=0x3035,
    0x303B..=0x303B,
    0x20D0..=0x20FF,
    0x1D100..=0x1D24F,
];

/// The code points that have one of these values of a property.
macro_rules! with_value {
    ($property:ty: $values:expr) => {
        CharSet::from_iter(
            $values
                .into_iter()
                .flat_map(|value| CodePointMapData::<$property>::new().iter_ranges_for_value(value)),
        )
    };
}

/// The set of `<class property="gc:Mn">`; `None` if the property or its value is unknown.
pub(crate) fn property(text: &str) -> Option<CharSet> {
    let (name, value) = text.split_once(':')?;
    macro_rules! parsed {
        ($property:ty) => {
            with_value!($property: [PropertyParser::<$property>::new().get_loose(value)?])
        };
    }
    Some(match name {
        "gc" => category(PropertyParser::<GeneralCategoryGroup>::new().get_loose(value)?),
        "sc" => parsed!(Script),
        "jt" => parsed!(JoiningType),
        "bc" => parsed!(BidiClass),
        "ccc" => parsed!(CanonicalCombiningClass),
        "InSC" => parsed!(IndicSyllabicCategory),
        _ => return None,
    })
}

fn category(group: GeneralCategoryGroup) -> CharSet {
    CodePointMapData::<GeneralCategory>::new().iter_ranges_for_group(group).collect()
}

/// PVALID, CONTEXTJ and CONTEXTO, derived as in RFC 5892 section 3.
fn permitted() -> CharSet {
    use GeneralCategory as Gc;
    use HangulSyllableType as Hst;
    let letters_and_digits = with_value!(Gc: [
        Gc::LowercaseLetter,
        Gc::UppercaseLetter,
        Gc::OtherLetter,
        Gc::DecimalNumber,
        Gc::ModifierLetter,
        Gc::NonspacingMark,
        Gc::SpacingMark,
    ]);
    let unstable = CodePointSetData::new::<ChangesWhenNfkcCasefolded>().iter_ranges();
    let ignorable = CodePointSetData::new::<DefaultIgnorableCodePoint>().iter_ranges();
    letters_and_digits
        .difference(&unstable.chain(ignorable).chain(NEVER).collect())
        .difference(&with_value!(Hst: [Hst::LeadingJamo, Hst::VowelJamo, Hst::TrailingJamo]))
        .union(&CharSet::from_iter(ALWAYS))
}

pub(crate) fn idna_properties() -> &'static IdnaProperties {
    use {BidiClass as Bc, JoiningType as Jt};
    static PROPERTIES: LazyLock<IdnaProperties> = LazyLock::new(|| {
        let permitted = permitted();
        let part = |set: CharSet| set.intersection(&permitted);
        IdnaProperties {
            marks: part(category(GeneralCategoryGroup::Mark)),
            viramas: part(with_value!(CanonicalCombiningClass: [CanonicalCombiningClass::Virama])),
            joins_next: part(with_value!(Jt: [Jt::LeftJoining, Jt::DualJoining])),
            joins_previous: part(with_value!(Jt: [Jt::RightJoining, Jt::DualJoining])),
            transparent: part(with_value!(Jt: [Jt::Transparent])),
            greek: part(with_value!(Script: [Script::Greek])),
            hebrew: part(with_value!(Script: [Script::Hebrew])),
            japanese: part(with_value!(Script: [Script::Hiragana, Script::Katakana, Script::Han])),
            left_to_right: part(with_value!(Bc: [Bc::LeftToRight])),
            right_to_left: part(with_value!(Bc: [Bc::RightToLeft, Bc::ArabicLetter])),
            arabic_numbers: part(with_value!(Bc: [Bc::ArabicNumber])),
            european_numbers: part(with_value!(Bc: [Bc::EuropeanNumber])),
            nonspacing: part(with_value!(Bc: [Bc::NonspacingMark])),
            permitted: permitted.clone(),
        }
    });
    &PROPERTIES
}
