//! The Users page: accounts, pending invitations and API keys. Its forms are in `user_actions`.

use super::cluster_size::ClusterSize;
use super::widgets::{error_panel, roles, time_tag, url_encode};
use super::{Console, PageContent, PageRequest, second_factor};
use api::is_oidc_user;
use api::limits::KEY_DAYS;
use coordination::control_log::ControlLog;
use coordination::control_log::access::{AccessToken, TokenId, TokenKind, User};
use coordination::roles::{Resource, Role};
use domain::{Text, Timestamp};
use formatting::{plural, visible};
use maud::{Html, html};
use std::collections::BTreeSet;

/// The inputs of the page's panels.
struct UsersView<'a> {
    log: &'a ControlLog,
    now: Timestamp,
    can_manage: bool,
}

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let now = api.wall();
    let can_manage = request.can_write(Resource::People);
    let content = api.control.read(|log| UsersView { log, now, can_manage }.render(request));
    content.unwrap_or_else(|_| {
        let error = error_panel("users", Some("This node is shutting down. Use another one."));
        PageContent::unavailable("Users", "users", "Users", error)
    })
}

impl UsersView<'_> {
    fn render(&self, request: &PageRequest) -> PageContent {
        let users = self.log.access().users();
        let keys = self.tokens(TokenKind::Key);
        let head = html! {
            div.head #head { div {
                h1 {
                    (plural(users.len() as u64, "user", "users")) ", "
                    (plural(keys.len() as u64, "API key", "API keys"))
                }
                p.lede {
                    @if self.can_manage {
                        "Changes apply at once on all nodes."
                    } @else {
                        "Your role " b { (request.role) }
                        " cannot change users or API keys. Ask a user with the role "
                        b { "admin" } "."
                    }
                }
            } }
        };

        let mut left = vec![self.user_list()];
        let mut right = Vec::new();
        if self.can_manage {
            left.push(self.token_list(TokenKind::Link, &self.tokens(TokenKind::Link)));
            right = vec![self.edit_panel(request.param("user")), self.invite(), self.new_key()];
            right.push(second_factor::policy_panel(self.log.second_factors().is_required()));
        }
        left.push(self.token_list(TokenKind::Key, &keys));
        right.push(roles::panel());
        PageContent { title: "Users".into(), class: "users", head, left, right }
    }

    /// Returns the unexpired tokens of one kind, by name.
    fn tokens(&self, kind: TokenKind) -> Vec<(&TokenId, &AccessToken)> {
        let all = self.log.access().tokens().iter();
        let mut all: Vec<_> =
            all.filter(|(_, token)| token.kind == kind && self.now < token.until).collect();
        all.sort_by_key(|(_, token)| (&token.name, token.since));
        all
    }

    fn user_list(&self) -> Html {
        let users = self.log.access().users();
        html! {
            section.panel #users aria-labelledby="users-title" {
                header { h2 #users-title { "Users" } }

                table.cards {
                    (self.columns(["State", "Added"]))

                    tbody #user-rows data-hold {
                        @for (name, user) in users {
                            tr id={ "user-" (url_encode(name)) } tabindex="-1" data-row {
                                th scope="row" { b { (visible(name)) } }
                                td { (user.role) }
                                (self.regions_cell(&self.log.region_scopes().for_user(name)))
                                td { (state(name, user, self.log)) }
                                td data-label="added" { (time_tag(user.since, self.now)) }
                                td.r {
                                    @if self.can_manage {
                                        a.btn.small
                                            href={ "/users?user=" (url_encode(name)) "#edit-user" }
                                            aria-label={ "Edit " (visible(name)) }
                                        {
                                            "Edit"
                                        }
                                    }
                                }
                            }
                        }
                    }
                }
            }
        }
    }

    fn token_list(&self, kind: TokenKind, tokens: &[(&TokenId, &AccessToken)]) -> Html {
        let (id, title) = match kind {
            TokenKind::Key => ("keys", "API keys"),
            _ => ("invitations", "Pending invitations"),
        };

        html! {
            section.panel id=(id) aria-labelledby={ (id) "-title" } {
                header { h2 id={ (id) "-title" } { (title) } }
                @if tokens.is_empty() {
                    p.none { "None." }
                } @else {
                    table.cards {
                        (self.columns(["Created by", "Expires"]))
                        tbody id={ (id) "-rows" } data-hold {
                            @for (id, token) in tokens { (self.token_row(id, token)) }
                        }
                    }
                }
            }
        }
    }

    fn token_row(&self, id: &TokenId, token: &AccessToken) -> Html {
        let scopes = self.log.region_scopes();
        let name = visible(&token.name);
        // A link for an existing user grants that user's access, whatever the link says.
        let (role, regions) = match self.log.access().users().get(&token.name) {
            Some(user) if token.kind == TokenKind::Link => {
                (user.role, scopes.for_user(&token.name))
            }
            _ => (token.role, scopes.for_token(id)),
        };

        html! {
            tr id={ "token-" (id) } {
                th scope="row" { b { (name) } " " code.soft { (id) } }
                td { (role) }
                (self.regions_cell(&regions))
                td data-label="by" {
                    @if token.by.is_empty() { "command line" } @else { (visible(&token.by)) }
                    @if self.log.access().is_suspended(token) { " " b.bad { "Suspended" } }
                }
                td data-label="expires" { (time_tag(token.until, self.now)) }
                td.r {
                    @if self.can_manage {
                        details {
                            summary.btn.small aria-label={ "Revoke " (name) } { "Revoke" }
                            form method="post" action="/do/user" {
                                (hidden_fields("revoke", None))
                                button.btn.small.stop name="id" value=(id) { "Revoke permanently" }
                            }
                        }
                    }
                }
            }
        }
    }

    fn edit_panel(&self, name: &str) -> Html {
        let Some(user) = self.log.access().users().get(name) else {
            return html! { div #edit-user hidden {} };
        };
        let regions = self.log.region_scopes().for_user(name);
        let (lock, label) = if user.locked { ("unlock", "Unlock") } else { ("lock", "Lock") };
        // Live updates keep the values in a form's fields. Its ID therefore includes the access, so
        // that a change replaces the whole form.
        let form_id = url_encode(&format!("access-{name}-{}-{regions:?}", user.role));

        html! {
            section.panel #edit-user aria-labelledby="edit-user-title" {
                header { h2 #edit-user-title { "Edit " (visible(name)) } }

                div.body.stack {
                    form.stack id=(form_id) method="post" action="/do/user" {
                        (hidden_fields("set", Some(name)))
                        (self.access_fields(user.role, &regions, user.role == Role::Shipper))
                        @if is_oidc_user(name) {
                            p.what {
                                "Single sign-on sets the role and regions again at each sign-in."
                            }
                        }
                        div.acts { button.btn.main { "Save" } }
                    }

                    div.acts {
                        form method="post" action="/do/user" {
                            (hidden_fields(lock, Some(name))) button.btn { (label) }
                        }
                        @if !user.locked && !is_oidc_user(name) {
                            form method="post" action="/do/user" data-whole {
                                (hidden_fields("invite", Some(name)))
                                button.btn name="role" value=(user.role) { "New sign-in link" }
                            }
                        }
                    }

                    details {
                        summary { "Remove" }
                        form.stack method="post" action="/do/user" {
                            (hidden_fields("remove", Some(name)))
                            p.what {
                                "Deletes the account and its sessions, and revokes the API keys \
                                 and links that the user created. Keys that only send logs stay \
                                 valid."
                            }
                            div.acts { button.btn.stop { "Remove " (visible(name)) } }
                        }
                    }
                }
            }
        }
    }

    fn invite(&self) -> Html {
        html! {
            section.panel #invite aria-labelledby="invite-title" {
                header { h2 #invite-title { "Invite a user" } }
                form.body.stack method="post" action="/do/user" data-whole {
                    (hidden_fields("invite", None))
                    (name_field("User name"))
                    (self.access_fields(Role::Analyst, &BTreeSet::new(), false))
                    div.acts { button.btn.main { "Create invitation" } }
                }
            }
        }
    }

    fn new_key(&self) -> Html {
        html! {
            section.panel #new-key aria-labelledby="new-key-title" {
                header { h2 #new-key-title { "Create an API key" } }
                form.body.stack method="post" action="/do/user" data-whole {
                    (hidden_fields("key", None))
                    (name_field("Name of the program that uses it"))
                    (self.access_fields(Role::Viewer, &BTreeSet::new(), true))
                    label.field {
                        span { "Days until it expires" }
                        input name="days" type="number" value="90" required min=(KEY_DAYS.start())
                            max=(KEY_DAYS.end());
                    }
                    div.acts { button.btn.main { "Create key" } }
                }
            }
        }
    }

    /// Renders the role and region fields. The shipper role only sends logs and cannot use the
    /// console, so it is offered only if `with_shipper` is set.
    fn access_fields(&self, role: Role, regions: &BTreeSet<Text>, with_shipper: bool) -> Html {
        let roles = Role::ALL.iter().filter(|(choice, ..)| {
            choice.is_for_users() || with_shipper && *choice == Role::Shipper
        });
        let known = self.log.nodes().regions() | regions;

        html! {
            label.field {
                span { "Role" }
                select name="role" {
                    @for (choice, name, _) in roles { option selected[*choice == role] { (name) } }
                }
            }
            @if known.len() > 1 || !regions.is_empty() {
                fieldset.scope {
                    legend { "Limit changes to regions (select none for all)" }
                    @for region in &known {
                        label {
                            input type="checkbox" name="region" value=(region)
                                checked[regions.contains(region)];
                            (visible(region))
                        }
                    }
                }
            }
        }
    }

    fn has_several_regions(&self) -> bool {
        ClusterSize::of(self.log).has_several_regions
    }

    /// Renders the head of a table, which ends with the columns `last` and the actions.
    fn columns(&self, last: [&str; 2]) -> Html {
        html! {
            thead { tr {
                th scope="col" { "Name" } th scope="col" { "Role" }
                @if self.has_several_regions() { th scope="col" { "Regions" } }
                @for title in last { th scope="col" { (title) } }
                th scope="col" { span.sr { "Actions" } }
            } }
        }
    }

    fn regions_cell(&self, regions: &BTreeSet<Text>) -> Html {
        html! { @if self.has_several_regions() { td { (region_list(regions)) } } }
    }
}

/// Renders the fields that tell `/do/user` the action, its user, and the page to return to.
fn hidden_fields(act: &str, name: Option<&str>) -> Html {
    html! {
        input type="hidden" name="back" value="/users";
        input type="hidden" name="act" value=(act);
        @if let Some(name) = name { input type="hidden" name="user" value=(name); }
    }
}

fn name_field(label: &str) -> Html {
    html! {
        label.field {
            span { (label) }
            input name="name" required maxlength="64" autocomplete="off";
        }
    }
}

fn region_list(regions: &BTreeSet<Text>) -> String {
    let names: Vec<&str> = regions.iter().map(|region| &**region).collect();
    if names.is_empty() { "all regions".into() } else { visible(&names.join(", ")) }
}

fn state(name: &str, user: &User, log: &ControlLog) -> Html {
    html! {
        @if user.locked {
            b.bad { "Locked" }
        } @else {
            "Active"
            span.soft {
                @if is_oidc_user(name) {
                    ", single sign-on"
                } @else if user.password.is_none() {
                    ", no password yet"
                } @else if log.has_only_password(name) {
                    ", no second factor"
                }
            }
        }
    }
}
