//! The actor that keeps one channel actor running for each committed channel.
//!
//! Each node fetches that document separately.

use super::channel_actor::{ChannelActor, test};
use super::limits::SCAN_INTERVAL;
use super::mailbox::{ChannelMessage, NotifierMessage};
use super::message::NotifyResponse;
use super::notifier::{CommittedChannels, Notifier};
use actors::behavior::{Behavior, Context, Handled};
use actors::mailbox::Inbox;
use actors::service::Service;
use actors::supervise::{Group, member_name};
use domain::lock;
use serde::Serialize;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The name of the supervisor of the channel actors.
const GROUP: &str = "channels";

#[derive(Clone, Serialize)]
struct ManagerStatus {
    channels: Vec<String>,
}

struct RunningChannel {
    /// The hash of the configuration that the actor was started with.
    hash: String,
    inbox: Inbox<ChannelMessage>,
}

struct ChannelManager {
    notifier: Arc<Notifier>,
    running: BTreeMap<String, RunningChannel>,
    /// The channels that existed at the last cleanup, which is skipped while they stay the same.
    retained: Option<Vec<String>>,
}

impl Notifier {
    /// Returns the manager, which adds channel actors to the `channels` supervisor.
    pub fn service(self: &Arc<Self>) -> Service {
        let notifier = Arc::clone(self);
        Service::actor("notify", &self.inbox, move |_| ChannelManager {
            notifier: Arc::clone(&notifier),
            running: BTreeMap::new(),
            retained: None,
        })
    }
}

impl ChannelManager {
    async fn reconcile(&mut self, group: &Group) {
        // During shutdown the log lists no channels, which must not delete their state.
        let Some(channels) = self.notifier.try_committed_channels() else { return };
        self.stop_outdated(group, &channels).await;
        self.start_missing(group, &channels).await;
        self.forget_removed(&channels);
        // Also on a node that delivers to no channel, because it may have to after a restart.
        self.notifier.save_alerts().await;
    }

    /// Stops the actors of the channels that were removed or reconfigured.
    async fn stop_outdated(&mut self, group: &Group, channels: &CommittedChannels) {
        self.running.retain(|name, running| {
            group.contains(&member_name("channel", name))
                && channels.get(name).is_some_and(|committed| committed.hash == running.hash)
        });

        let current: Vec<_> =
            self.running.keys().map(|name| member_name("channel", name)).collect();
        for outdated in group.members().iter().filter(|member| !current.contains(member)) {
            // A supervisor that is down has no members.
            let _down = group.remove(outdated).await;
        }
    }

    async fn start_missing(&mut self, group: &Group, channels: &CommittedChannels) {
        for (name, committed) in channels {
            if self.running.contains_key(name) {
                continue;
            }
            // A committed document takes a moment to arrive.
            let Some(config) = self.notifier.config(name, &committed.hash) else { continue };
            self.notifier.clear_status(name);

            let notifier = Arc::clone(&self.notifier);
            let config = Arc::new(config);
            let make = move |_: &_| ChannelActor::new(Arc::clone(&notifier), Arc::clone(&config));
            let inbox = Inbox::new();
            let actor = Service::actor(member_name("channel", name), &inbox, make);
            if group.add(actor.child()).await.is_ok() {
                let hash = committed.hash.clone();
                self.running.insert(name.clone(), RunningChannel { hash, inbox });
            }
        }
    }

    /// Deletes the state of the channels that no longer exist.
    fn forget_removed(&mut self, channels: &CommittedChannels) {
        let names: Vec<String> = channels.keys().cloned().collect();
        if self.retained.as_ref() != Some(&names) {
            lock(&self.notifier.statuses).retain(|name, _| channels.contains_key(name));
            lock(&self.notifier.deliveries).retain(|name, _| channels.contains_key(name));
            lock(&self.notifier.progress).retain(|name, _| channels.contains_key(name));
            lock(&self.notifier.deferrals).retain(|name, _| channels.contains_key(name));
            self.notifier.store.retain(|name| channels.contains_key(name));
            self.retained = Some(names);
        }
    }
}

impl Behavior for ChannelManager {
    type Message = NotifierMessage;
    type Status = ManagerStatus;

    fn start(&mut self, cx: &mut Context<NotifierMessage>) {
        cx.inbox().tick(SCAN_INTERVAL, || NotifierMessage::Reconcile);
        let Some(mut changes) = self.notifier.deps.view.changes() else { return };
        // Also react to each change of the control log, with at most one such message queued.
        let mailbox = cx.inbox().credited(1);
        cx.spawn(async move {
            while changes.changed().await.is_ok() {
                mailbox.send(NotifierMessage::Reconcile).await;
            }
        });
    }

    async fn handle(
        &mut self,
        message: NotifierMessage,
        cx: &mut Context<NotifierMessage>,
    ) -> Handled {
        // Also before a test, so that it uses the latest configuration.
        self.reconcile(&cx.sibling_group(GROUP)).await;

        if let NotifierMessage::Test(name, reply) = message {
            let found = self.running.get(&name).and_then(|running| {
                Some((self.notifier.config(&name, &running.hash)?, running.inbox.clone()))
            });
            let notifier = Arc::clone(&self.notifier);
            cx.spawn(async move {
                let Some((config, channel)) = found else {
                    let _gone = reply.send(NotifyResponse::NotSender);
                    return;
                };
                let _gone = reply.send(test(&notifier, &config).await);
                let _down = channel.send(ChannelMessage::Tested);
            });
        }
        Ok(())
    }

    fn status(&self) -> ManagerStatus {
        ManagerStatus { channels: self.running.keys().cloned().collect() }
    }
}
