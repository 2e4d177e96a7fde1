//! Checks each file on its own, and gives it the name and text that an export would. Comments,
//! the order of keys and omitted defaults then make no difference, except in rules and parsers,
//! which a cluster stores as text.

use crate::client::{ClusterPolicy, call};
use crate::content::stated_license;
use crate::error::{Error, Problem};
use crate::formats::{
    ExceptionFile, PseudonymsFile, UserFile, from_yaml, is_external_user, to_yaml,
};
use crate::item::{Files, Item};
use crate::message::{Draft, PolicyRequest, PolicyResponse, PrivateItem};
use crate::secrets;
use coordination::retention::Retention;
use parsers::Parser;
use pipeline::adapters::parsers::ParserStoreError;
use serde_json::Value;
use std::collections::BTreeMap;

/// Returns the value of an environment variable.
pub type Environment = fn(&str) -> Option<String>;

/// The valid files of a policy, in their canonical form.
#[derive(Default)]
pub struct WantedPolicy {
    pub files: Files,
    /// The private items that differ from the cluster's, if only in a secret.
    pub drafts: BTreeMap<Item, Draft>,
}

/// Builds a [`WantedPolicy`] from the user's files.
struct Validator<'a> {
    files: &'a Files,
    current: &'a ClusterPolicy,
    environment: Environment,
    wanted: WantedPolicy,
}

/// Returns the canonical form of `files`, or the problems of all invalid ones.
pub async fn validate(
    files: &Files,
    current: &ClusterPolicy,
    environment: Environment,
) -> Result<WantedPolicy, Error> {
    let mut validator = Validator { files, current, environment, wanted: WantedPolicy::default() };
    let mut problems = Vec::new();
    for (item, text) in files {
        match validator.add(item, text).await {
            Ok(()) => {}
            Err(Error::Cluster(admin::Error::Declined(reason))) => {
                problems.push(Problem::new(item, reason));
            }
            // A node that does not respond says nothing about the file.
            Err(error @ Error::Cluster(_)) => return Err(error),
            Err(error) => problems.push(Problem::new(item, error)),
        }
    }
    if problems.is_empty() { Ok(validator.wanted) } else { Err(Error::Invalid(problems)) }
}

impl Validator<'_> {
    async fn add(&mut self, item: &Item, text: &str) -> Result<(), Error> {
        let stored = self.current.files.get(item);
        let canonical = match item {
            Item::Playbook(file) => {
                let content: Value = serde_json::from_str(text)?;
                let name = content["name"].as_str().unwrap_or(file).to_owned();
                return self.add_private(PrivateItem::Playbook(name), content).await;
            }
            Item::Channel(name) => {
                return self
                    .add_private(PrivateItem::Channel(name.clone()), from_yaml(text)?)
                    .await;
            }
            Item::Collector(name) => {
                let item = PrivateItem::Collector(name.clone());
                return self.add_private(item, from_yaml(text)?).await;
            }
            Item::AutomaticRules => {
                return self.add_private(PrivateItem::AutomaticRules, from_yaml(text)?).await;
            }
            Item::RuleLicense(source) => return self.add_license(source, text),
            _ if stored.is_some_and(|stored| stored == text) => text.to_owned(),
            Item::Exception(_) => return self.add_exception(text),
            Item::Parser(file) => return self.add_parser(file, text),
            Item::RuleFile { .. } => text.to_owned(),
            // An edit is joined with the other rules of its file, so it must end its last line.
            Item::EditedRule(_) => format!("{}\n", text.trim_end()),
            // Only the file's name has an effect.
            Item::DisabledRule(_) => stored.cloned().unwrap_or_else(|| text.to_owned()),
            Item::Pseudonyms => to_yaml(&from_yaml::<PseudonymsFile>(text)?)?,
            Item::User(name) => canonical_user(name, text)?,
            Item::Retention => canonical_retention(text, self.current.snapshot.node_retention)?,
        };
        self.insert(item.clone(), canonical)
    }

    fn insert(&mut self, item: Item, text: String) -> Result<(), Error> {
        match self.wanted.files.insert(item.clone(), text) {
            Some(_) => Err(Error::Duplicate(item)),
            None => Ok(()),
        }
    }

    fn add_license(&mut self, name: &str, text: &str) -> Result<(), Error> {
        let is_own = |item: &Item| matches!(item, Item::RuleFile { source, .. } if source == name);
        if !self.files.keys().any(is_own) {
            return Err(Error::LicenseWithoutRules);
        }
        let Some(license) = stated_license(text) else { return Ok(()) };
        self.insert(Item::RuleLicense(name.into()), format!("{license}\n"))
    }

    fn add_exception(&mut self, text: &str) -> Result<(), Error> {
        let exception = from_yaml::<ExceptionFile>(text)?.into_exception(admin::now())?;
        let exception = admin::validate_exception(exception)?;
        let item = Item::Exception(exception.id().to_string());
        self.insert(item, to_yaml(&ExceptionFile::new(exception))?)
    }

    fn add_parser(&mut self, file: &str, text: &str) -> Result<(), Error> {
        let parser = Parser::from_yaml(text).map_err(|error| ParserStoreError::Invalid {
            name: file.into(),
            reason: error.to_string(),
        })?;
        self.insert(Item::Parser(parser.name().into()), text.into())
    }

    /// Has a node check a private item, which is complete only with its secrets.
    async fn add_private(&mut self, private: PrivateItem, content: Value) -> Result<(), Error> {
        // An empty variable, as from a failed lookup in a script, must not erase a secret.
        let secrets = secrets::variables(&content)
            .filter_map(|name| Some((name.to_owned(), (self.environment)(name)?)))
            .filter(|(_, secret)| !secret.is_empty())
            .collect();
        let item = private.to_item();
        let draft = Draft { item: private, content, secrets };

        let response = call(&self.current.node, PolicyRequest::Check(draft.clone())).await?;
        let text = match (response, self.current.files.get(&item)) {
            (PolicyResponse::Unchanged, Some(stored)) => stored.clone(),
            (PolicyResponse::Content(content), _) => {
                let text = draft.item.render(&content)?;
                self.wanted.drafts.insert(item.clone(), draft);
                text
            }
            _ => return Err(Error::UnexpectedResponse),
        };
        self.insert(item, text)
    }
}

fn canonical_user(name: &str, text: &str) -> Result<String, Error> {
    let user: UserFile = from_yaml(text)?;
    if is_external_user(name) {
        return Err(Error::ExternalUser);
    }
    if !user.role.is_for_users() {
        return Err(Error::MachineRole(user.role));
    }
    to_yaml(&user)
}

fn canonical_retention(text: &str, configured: Retention) -> Result<String, Error> {
    let retention: Retention = from_yaml(text)?;
    match retention.invalid_days() {
        Some(days) => Err(Error::Retention(days)),
        None => to_yaml(&retention.or(configured)),
    }
}
