//! `#[boxed]`, for an `async fn` that other crates await.
//!
//! The body of an ordinary `async fn` is compiled again in every crate and every codegen unit that
//! awaits it, together with all that it awaits itself. With this attribute it is a plain function
//! that returns a boxed future, so it is compiled once, and a call costs one allocation. A
//! `Box::pin` at the caller does not have that effect.
//!
//! The attribute cannot name the lifetimes of `impl Trait`, `View<'_>` or `self: &Arc<Self>`. Such a
//! function stays short and passes its work on to a boxed one.

pub(crate) use async_recursion::async_recursion as boxed;
