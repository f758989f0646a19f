//! Queries: what they find, and who may see it.

mod cached_views;
mod contested_names;
mod das_lookup;
mod domain_search;
mod info_visibility;
mod public_search;
