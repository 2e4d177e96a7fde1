//! Learning of a cluster: asked about, steered, and run now.

use super::{Cluster, Error};
use cluster::fabric::Fabric;
use cluster::{BoxFuture, rpc};
use detection::tally::NewDevice;
use models::retraining::Retraining;
use models::retraining::agreed::{ASKED, MODE, Mode, SCHEDULE, set};
use models::retraining::message::{Ask, Insights, NewDevices, Scored, Scoring, Status};
use models::rollout::asking::ASK_TIME;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use std::sync::Arc;
use std::time::Duration;
use utoipa::ToSchema;

/// How long a node is waited for to name new devices, before a page does without.
const PATIENCE: Duration = Duration::from_secs(3);

/// Changes to how a cluster learns. What is not named stays.
#[derive(Clone, Copy, Debug, Default, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
#[schema(as = LearningSettings)]
pub struct Steering {
    /// What learning may do. `paused` also calls off a cycle that is under way.
    pub mode: Option<Mode>,
    /// Hours from one cycle to the next, 1 to 8,760.
    pub hours: Option<u32>,
    /// New labels that begin one sooner, 1 to 4,096.
    pub labels: Option<u32>,
    /// Trials of the tuner for each class of events, 0 to 30.
    pub trials: Option<u32>,
    /// Percent of one machine's processors that a cycle may take, 1 to 100.
    pub percent: Option<u32>,
}

impl Cluster {
    async fn about_learning<T: DeserializeOwned>(&self, ask: &Ask) -> Result<T, Error> {
        let tell = |address: String| -> BoxFuture<'_, _> {
            Box::pin(
                async move { rpc::call::<Retraining>(&self.fabric, &address, ask, ASK_TIME).await },
            )
        };
        let said = serde_json::from_slice(&self.hand(tell).await?);
        said.map_err(|error| Error::Declined(format!("not an answer about learning: {error}")))
    }

    /// How learning stands.
    ///
    /// # Errors
    /// [`Error::NoAnswer`].
    pub async fn learning(&self) -> Result<Status, Error> {
        self.about_learning(&Ask::Status).await
    }

    /// Drift, features and quality of the models in use.
    ///
    /// # Errors
    /// [`Error::NoAnswer`].
    pub async fn insights(&self) -> Result<Insights, Error> {
        self.about_learning(&Ask::Insights).await
    }

    /// Devices that the models learnt nothing from, with their most unusual events.
    ///
    /// # Errors
    /// [`Error::NoAnswer`].
    pub async fn new_devices(&self) -> Result<NewDevices, Error> {
        let ask = |fabric: Arc<Fabric>, address: String| async move {
            let said = rpc::call::<Retraining>(&fabric, &address, &Ask::NewDevices, PATIENCE).await;
            Ok(serde_json::from_slice::<Vec<NewDevice>>(&said?).ok())
        };
        let mut all = NewDevices::default();
        for (node, said) in self.each(ask).await? {
            match said {
                Ok(Some(devices)) => all.devices.extend(devices),
                _ => all.missing.push(node),
            }
        }
        all.devices.sort_by(NewDevice::most_unusual_first);
        Ok(all)
    }

    /// Scores records, without effect.
    ///
    /// # Errors
    /// [`Error::Declined`] with what is wrong, [`Error::NoAnswer`].
    pub async fn score(&self, scoring: Scoring) -> Result<Scored, Error> {
        self.about_learning(&Ask::Score(scoring)).await
    }

    /// Asks for the next cycle now, or joins the one that is under way; gives its number.
    ///
    /// # Errors
    /// As [`Cluster::propose`].
    pub async fn retrain(&self) -> Result<u64, Error> {
        let number = self.learning().await?.agreed.next();
        self.propose(set(ASKED, Some(number))).await.map(|_| number)
    }

    /// Changes how the cluster learns; gives how it stands then.
    ///
    /// # Errors
    /// [`Error::Declined`] for a number out of its range; as [`Cluster::propose`].
    pub async fn steer_learning(&self, to: Steering) -> Result<Status, Error> {
        let mut status = self.learning().await?;
        let (before, schedule) = (status.agreed.schedule, &mut status.agreed.schedule);
        for (name, wanted, (least, most), value) in [
            ("hours", to.hours, (1, 8_760), &mut schedule.hours),
            ("labels", to.labels, (1, 4_096), &mut schedule.labels),
            ("trials", to.trials, (0, 30), &mut schedule.trials),
            ("percent", to.percent, (1, 100), &mut schedule.percent),
        ] {
            if wanted.is_some_and(|wanted| !(least..=most).contains(&wanted)) {
                return Err(Error::Declined(format!("{name}: from {least} to {most}")));
            }
            *value = wanted.unwrap_or(*value);
        }
        if *schedule != before {
            self.propose(set(SCHEDULE, Some(schedule))).await?;
        }
        if let Some(mode) = to.mode {
            self.propose(set(MODE, Some(mode))).await?;
            status.agreed.mode = mode;
        }
        if to.mode == Some(Mode::Paused) {
            self.propose(set(ASKED, None::<u64>)).await?;
        }
        Ok(status)
    }
}
