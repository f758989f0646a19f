//! Builds examples of any type that can be deserialized. Every option is set, and every list has an item, so the JSON
//! of an example shows all fields.

use serde::de::{
    DeserializeOwned, DeserializeSeed, Deserializer, EnumAccess, IntoDeserializer, MapAccess, SeqAccess,
    VariantAccess, Visitor, value::Error,
};

pub const TIME: &str = "2027-03-01T12:00:00.000Z";
/// The strings that are offered, until a type accepts one.
pub const STRINGS: [&str; 6] = ["some text", TIME, "1d", "192.0.2.1:53", "192.0.2.1", "1"];
/// How many examples of a type with enums are built. Each has other variants.
const ROUNDS: u64 = 400;

/// # Errors
/// The type takes none of the strings, or doesn't name its fields, as with `#[serde(flatten)]`.
pub fn examples<T: DeserializeOwned>() -> Result<Vec<T>, Error> {
    let mut all = Vec::new();
    for seed in 0..ROUNDS {
        let (example, has_choices) = example(seed)?;
        all.push(example);
        if !has_choices {
            break;
        }
    }
    Ok(all)
}

/// Returns an example, and whether another seed may give another one.
fn example<T: DeserializeOwned>(seed: u64) -> Result<(T, bool), Error> {
    let mut source = Source { random: seed, strings: Vec::new(), taken: 0 };
    loop {
        let error = match T::deserialize(&mut source) {
            Ok(example) => return Ok((example, source.random != seed)),
            Err(error) => error,
        };
        // The last string was refused: begin again, with the next one in its place.
        match source.taken.checked_sub(1).map(|last| &mut source.strings[last]) {
            Some(string) if *string + 1 < STRINGS.len() => *string += 1,
            _ => return Err(error),
        }
        (source.random, source.taken) = (seed, 0);
    }
}

struct Source {
    random: u64,
    /// For each string of the example, its index in [`STRINGS`].
    strings: Vec<usize>,
    taken: usize,
}

impl Source {
    /// Not `test_support::Rng`: the released files hold examples from this very sequence.
    fn choose(&mut self, of: usize) -> usize {
        self.random =
            self.random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.random >> 33) as usize % of
    }
}

macro_rules! answer {
    ($($method:ident)* => $visit:ident $value:tt) => {
        $(fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
            visitor.$visit $value
        })*
    };
}

impl<'de> Deserializer<'de> for &mut Source {
    type Error = Error;

    answer!(deserialize_bool => visit_bool(true));
    answer!(deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64 => visit_u64(1));
    answer!(deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64 => visit_i64(1));
    answer!(deserialize_f32 deserialize_f64 => visit_f64(1.0));
    answer!(deserialize_unit deserialize_ignored_any => visit_unit());
    serde::forward_to_deserialize_any!(char bytes byte_buf unit_struct);

    /// An untagged enum asks for this.
    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.choose(2) == 0 { visitor.visit_u64(1) } else { self.deserialize_str(visitor) }
    }

    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.taken += 1;
        self.strings.resize(self.strings.len().max(self.taken), 0);
        visitor.visit_str(STRINGS[self.strings[self.taken - 1]])
    }

    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_str(visitor)
    }

    fn deserialize_identifier<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_str(visitor)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_some(self)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &str, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_tuple(1, visitor)
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, left: usize, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_seq(Items { source: self, left })
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _: &str,
        n: usize,
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_tuple(n, visitor)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_map(Items { source: self, left: 1 })
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &str,
        fields: &[&str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_tuple(fields.len(), visitor)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        let name = variants[self.choose(variants.len())];
        visitor.visit_enum(Variant { source: self, name })
    }
}

struct Items<'s> {
    source: &'s mut Source,
    left: usize,
}

impl<'de> SeqAccess<'de> for Items<'_> {
    type Error = Error;

    fn next_element_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        let Some(left) = self.left.checked_sub(1) else { return Ok(None) };
        self.left = left;
        seed.deserialize(&mut *self.source).map(Some)
    }
}

impl<'de> MapAccess<'de> for Items<'_> {
    type Error = Error;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        self.next_element_seed(seed)
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, Error> {
        seed.deserialize(&mut *self.source)
    }
}

struct Variant<'s> {
    source: &'s mut Source,
    name: &'static str,
}

impl<'de> EnumAccess<'de> for Variant<'_> {
    type Error = Error;
    type Variant = Self;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<(S::Value, Self), Error> {
        Ok((seed.deserialize(IntoDeserializer::<Error>::into_deserializer(self.name))?, self))
    }
}

impl<'de> VariantAccess<'de> for Variant<'_> {
    type Error = Error;

    fn unit_variant(self) -> Result<(), Error> {
        Ok(())
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, Error> {
        seed.deserialize(self.source)
    }

    fn tuple_variant<V: Visitor<'de>>(self, n: usize, visitor: V) -> Result<V::Value, Error> {
        self.source.deserialize_tuple(n, visitor)
    }

    fn struct_variant<V: Visitor<'de>>(self, fields: &[&str], visitor: V) -> Result<V::Value, Error> {
        self.source.deserialize_tuple(fields.len(), visitor)
    }
}
