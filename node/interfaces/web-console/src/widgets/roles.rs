//! Describes what each role can change.

use coordination::roles::{Resource, Role};
use maud::{Html, html};

pub fn panel() -> Html {
    html! {
        section.panel #roles aria-labelledby="roles-title" {
            header { h2 #roles-title { "What each role can change" } }
            div.body.stack {
                dl.facts { @for (role, name, _) in Role::ALL {
                    dt { (name) } dd { (write_access(role).as_deref().unwrap_or("nothing")) }
                } }
                p.what { "Every role except shipper and edge can view everything." }
            }
        }
    }
}

/// Lists what a role can change, or returns `None` for a read-only role.
pub fn write_access(role: Role) -> Option<String> {
    let labels: Vec<&str> = role.writes().iter().copied().map(resource_label).collect();
    (!labels.is_empty()).then(|| labels.join(", "))
}

const fn resource_label(resource: Resource) -> &'static str {
    match resource {
        Resource::Events => "log ingestion",
        Resource::Threats => "findings, exceptions",
        Resource::Approvals => "response approvals",
        Resource::Playbooks => "rules, playbooks",
        Resource::Bundles => "models",
        Resource::Regions => "regions, chaos experiments",
        Resource::Members => "cluster members",
        Resource::Flags => "cluster flags",
        Resource::Keys => "cluster keys",
        Resource::People => "users, API keys",
        Resource::Uplink => "report as an edge node",
    }
}
