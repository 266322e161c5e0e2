//! Test tools: a simulated disk, a model test of the engine, and fuzz targets. Not used by product
//! code.

#[cfg(any(test, feature = "sim"))]
pub mod disk;
#[cfg(any(test, feature = "sim"))]
pub mod fuzz;
#[cfg(any(test, feature = "sim"))]
pub mod mirror;
#[cfg(any(test, feature = "sim"))]
pub mod model;
#[cfg(any(test, feature = "sim"))]
mod platter;
#[doc(hidden)]
pub mod sparse;
