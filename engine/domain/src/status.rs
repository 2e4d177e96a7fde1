//! Enums for the statuses that messages carry as text.

/// Defines an enum that is serialized as a string in every format, including bincode.
///
/// Its additional variant `Other` keeps a name that only another release knows, so that a message
/// from such a node can still be read.
#[macro_export]
macro_rules! status_enum {
    (
        $(#[$meta:meta])*
        pub enum $name:ident { $($(#[$variant_meta:meta])* $variant:ident = $text:literal,)+ }
    ) => {
        #[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
        #[serde(from = "String", into = "String")]
        $(#[$meta])*
        pub enum $name {
            $($(#[$variant_meta])* $variant,)+
            /// A status that this release does not know.
            Other(String),
        }

        impl $name {
            /// Returns the name in messages and in JSON.
            pub fn name(&self) -> &str {
                match self {
                    $(Self::$variant => $text,)+
                    Self::Other(name) => name,
                }
            }
        }

        impl From<&str> for $name {
            fn from(name: &str) -> Self {
                match name {
                    $($text => Self::$variant,)+
                    other => Self::Other(other.to_owned()),
                }
            }
        }

        impl From<String> for $name {
            fn from(name: String) -> Self {
                name.as_str().into()
            }
        }

        impl From<$name> for String {
            fn from(status: $name) -> Self {
                status.name().to_owned()
            }
        }

        impl std::fmt::Display for $name {
            fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                formatter.pad(self.name())
            }
        }
    };
}

#[cfg(test)]
mod tests {
    use crate::codec;

    status_enum! {
        pub enum Door {
            Open = "wide open",
        }
    }

    #[test]
    fn status_has_the_encoding_of_its_name() {
        for (name, status) in [("wide open", Door::Open), ("ajar", Door::Other("ajar".into()))] {
            let bytes = codec::encode(1, &name).unwrap();
            assert_eq!(codec::encode(1, &status).unwrap(), bytes);
            assert_eq!(codec::decode::<Door>(1, &bytes).unwrap(), status);
        }
    }
}
