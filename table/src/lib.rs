//! Reads and writes the tables that people bring.
