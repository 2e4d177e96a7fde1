//! The replicated flags that turn learned models off.
//!
//! A flag is named `ml-off`, optionally followed by `.MODEL` and `@REGION`. A model is off in a
//! region while any flag covers it.

use domain::{DetectorKind, Text};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

const PREFIX: &str = "ml-off";

/// A name that no model has.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("unknown model {name:?}: use {}", DetectorKind::ALL.map(DetectorKind::name).join(", "))]
pub struct UnknownModel {
    pub name: String,
}

/// The models and regions to which a flag applies. `None` means all.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize)]
pub struct ModelScope {
    pub model: Option<DetectorKind>,
    pub region: Option<String>,
}

impl ModelScope {
    /// Returns the scope of a flag, or `None` if the flag is not one of these.
    pub fn from_flag(name: &str) -> Option<Self> {
        let rest = name.strip_prefix(PREFIX)?;
        let (model, region) = match rest.split_once('@') {
            Some((model, region)) => (model, Some(region.to_owned())),
            None => (rest, None),
        };
        let model = match model {
            "" => None,
            _ => Some(Self::parse_model(model.strip_prefix('.')?).ok()?),
        };
        Some(Self { model, region })
    }

    pub fn parse_model(name: &str) -> Result<DetectorKind, UnknownModel> {
        let found = DetectorKind::ALL.into_iter().find(|kind| kind.name() == name);
        found.ok_or_else(|| UnknownModel { name: name.to_owned() })
    }

    pub fn flag(&self) -> String {
        let model = self.model.map(|kind| format!(".{}", kind.name()));
        let region = self.region.as_ref().map(|region| format!("@{region}"));
        format!("{PREFIX}{}{}", model.unwrap_or_default(), region.unwrap_or_default())
    }

    /// Returns whether this scope includes all of `other`.
    pub fn contains(&self, other: &Self) -> bool {
        (self.model.is_none() || self.model == other.model)
            && (self.region.is_none() || self.region == other.region)
    }

    /// Returns whether both scopes include some model in some region.
    pub fn overlaps(&self, other: &Self) -> bool {
        self.model.zip(other.model).is_none_or(|(a, b)| a == b)
            && self.region.as_ref().zip(other.region.as_ref()).is_none_or(|(a, b)| a == b)
    }
}

impl fmt::Display for ModelScope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.model {
            Some(kind) => write!(f, "the {} model", kind.name())?,
            None => f.write_str("all models")?,
        }
        match &self.region {
            Some(region) => write!(f, " in region {region}"),
            None => f.write_str(" in all regions"),
        }
    }
}

/// Returns the models that `flags` turn off in `region`.
pub fn disabled_models(flags: &BTreeMap<Text, Text>, region: &str) -> BTreeSet<DetectorKind> {
    let scopes = flags.keys().filter_map(|name| ModelScope::from_flag(name));
    let here = scopes.filter(|scope| scope.region.as_ref().is_none_or(|only| only == region));
    let models = |scope: ModelScope| {
        DetectorKind::ALL
            .into_iter()
            .filter(move |kind| scope.model.is_none_or(|only| only == *kind))
    };
    here.flat_map(models).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flag_names_round_trip() {
        for name in ["ml-off", "ml-off.forest", "ml-off@eu", "ml-off.bayes@eu"] {
            assert_eq!(ModelScope::from_flag(name).unwrap().flag(), name);
        }
        for name in ["ml-offline", "ml-off.", "ml-off.forrest", "other"] {
            assert_eq!(ModelScope::from_flag(name), None, "{name}");
        }
    }

    #[test]
    fn flags_apply_only_within_their_scope() {
        let flags = ["ml-off.forest", "ml-off@eu"].map(|name| (name.into(), "1".into())).into();
        assert_eq!(disabled_models(&flags, "us"), BTreeSet::from([DetectorKind::Forest]));
        assert_eq!(disabled_models(&flags, "eu"), BTreeSet::from(DetectorKind::ALL));
    }
}
