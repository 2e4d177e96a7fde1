//! Operations to inspect, configure and trigger a cluster's retraining.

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

/// The time to wait for a node's new devices before omitting them.
const PATIENCE: Duration = Duration::from_secs(3);

/// An update to the retraining settings. Omitted fields are unchanged.
#[derive(Clone, Copy, Debug, Default, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
#[schema(as = LearningSettings)]
pub struct Steering {
    /// The retraining mode. `paused` also cancels a cycle in progress.
    pub mode: Option<Mode>,
    /// The hours between cycles, 1 to 8,760.
    pub hours: Option<u32>,
    /// The number of new labels that triggers an early cycle, 1 to 4,096.
    pub labels: Option<u32>,
    /// The number of tuning trials per event class, 0 to 30.
    pub trials: Option<u32>,
    /// The percentage of one machine's CPUs that a cycle may use, 1 to 100.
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

    /// Returns the retraining status.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] if no node responds.
    pub async fn learning(&self) -> Result<Status, Error> {
        self.about_learning(&Ask::Status).await
    }

    /// Returns the drift, feature importance and quality of the active models.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] if no node responds.
    pub async fn insights(&self) -> Result<Insights, Error> {
        self.about_learning(&Ask::Insights).await
    }

    /// Returns the devices absent from the models' training data, with their most unusual events.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] if no node responds.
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

    /// Scores records without side effects.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if the request is invalid, or [`Error::Unreachable`].
    pub async fn score(&self, scoring: Scoring) -> Result<Scored, Error> {
        self.about_learning(&Ask::Score(scoring)).await
    }

    /// Requests a training cycle, or joins the one in progress. Returns its number.
    ///
    /// # Errors
    /// See [`Cluster::propose`].
    pub async fn retrain(&self) -> Result<u64, Error> {
        let number = self.learning().await?.agreed.next();
        self.propose(set(ASKED, Some(number))).await.map(|_| number)
    }

    /// Updates the retraining settings and returns the resulting status.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if a value is out of range. See also [`Cluster::propose`].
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
