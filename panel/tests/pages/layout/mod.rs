//! What pages have in common.

mod branding;
mod frame;
mod lists;
mod object_pages;
