//! A reference-counted string, like the one that Feldera uses for VARCHAR. Copying a row does not copy its characters.

use arcstr::ArcStr;
use rkyv::string::{ArchivedString, StringResolver};
use rkyv::{Archive, Fallible, SerializeUnsized};
use std::ops::Deref;

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, feldera_macros::IsNone)]
pub struct Text(ArcStr);

impl From<&str> for Text {
    fn from(text: &str) -> Self {
        Text(text.into())
    }
}

impl Deref for Text {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

impl size_of::SizeOf for Text {
    fn size_of_children(&self, context: &mut size_of::Context) {
        context.add(self.len());
    }
}

impl Archive for Text {
    type Archived = ArchivedString;
    type Resolver = StringResolver;

    unsafe fn resolve(&self, position: usize, resolver: StringResolver, out: *mut ArchivedString) {
        // SAFETY: the caller's guarantees are those that this function requires.
        unsafe { ArchivedString::resolve_from_str(self, position, resolver, out) }
    }
}

impl<S: Fallible + ?Sized> rkyv::Serialize<S> for Text
where
    str: SerializeUnsized<S>,
{
    fn serialize(&self, serializer: &mut S) -> Result<StringResolver, S::Error> {
        ArchivedString::serialize_from_str(self, serializer)
    }
}

impl<D: Fallible + ?Sized> rkyv::Deserialize<Text, D> for ArchivedString {
    fn deserialize(&self, _: &mut D) -> Result<Text, D::Error> {
        Ok(self.as_str().into())
    }
}

impl serde::Serialize for Text {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self)
    }
}
