//! The parsers and limits of values.

mod authinfo_strength;
mod name_syntax;
mod value_limits;
mod value_types;
