//! Operations to inspect, configure and trigger a cluster's retraining.
//!
//! Retraining runs in numbered cycles. Its settings and the request for a cycle are flags in the
//! control log.

use super::{ClusterClient, Error, NodeClient};
use cluster::{BoxFuture, rpc};
use detection::tally::NewDevice;
use model_service::retraining::Retraining;
use model_service::retraining::cluster_state::{
    FEDERATED, LearningMode, MODE, REQUESTED, SCHEDULE,
};
use model_service::retraining::message::{
    LearningRequest, LearningStatus, ModelInsights, NewDevices, ScoreRequest, ScoreResponse,
};
use model_service::rollout::client::REQUEST_TIMEOUT;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use std::time::Duration;
use utoipa::ToSchema;

/// The time to wait for a node's new devices before omitting them.
const NEW_DEVICES_TIMEOUT: Duration = Duration::from_secs(3);

/// An update to the retraining settings. Omitted fields are unchanged.
#[derive(Clone, Copy, Debug, Default, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct RetrainingUpdate {
    /// The retraining mode. `paused` also cancels a cycle in progress.
    pub mode: Option<LearningMode>,
    /// The hours between training cycles, 1 to 8,760.
    pub hours: Option<u32>,
    /// The number of new labels that triggers an early cycle, 1 to 4,096.
    pub labels: Option<u32>,
    /// The number of tuning trials per event class, 0 to 30.
    pub trials: Option<u32>,
    /// The percentage of one machine's CPUs that a cycle may use, 1 to 100.
    pub percent: Option<u32>,
    /// Whether training rows must stay in their regions.
    pub federated: Option<bool>,
}

impl ClusterClient {
    async fn retraining_request<T: DeserializeOwned>(
        &self,
        request: &LearningRequest,
    ) -> Result<T, Error> {
        let send = |address: String| -> BoxFuture<'_, _> {
            Box::pin(async move {
                rpc::call::<Retraining>(&self.transport, &address, request, REQUEST_TIMEOUT).await
            })
        };
        let response = serde_json::from_slice(&self.try_nodes(send).await?);
        response.map_err(|error| Error::Declined(format!("invalid retraining response: {error}")))
    }

    pub async fn retraining_status(&self) -> Result<LearningStatus, Error> {
        self.retraining_request(&LearningRequest::Status).await
    }

    /// Returns the drift, feature importance and quality of the active models.
    pub async fn insights(&self) -> Result<ModelInsights, Error> {
        self.retraining_request(&LearningRequest::Insights).await
    }

    /// Returns the devices absent from the models' training data, with their most unusual events.
    pub async fn new_devices(&self) -> Result<NewDevices, Error> {
        let request = |NodeClient { transport, address }| async move {
            let request = LearningRequest::NewDevices;
            let response =
                rpc::call::<Retraining>(&transport, &address, &request, NEW_DEVICES_TIMEOUT)
                    .await?;
            Ok(serde_json::from_slice::<Vec<NewDevice>>(&response).ok())
        };

        let mut all = NewDevices::default();
        for (node, response) in self.broadcast(request).await? {
            match response {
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
    pub async fn score(&self, scoring: ScoreRequest) -> Result<ScoreResponse, Error> {
        self.retraining_request(&LearningRequest::Score(scoring)).await
    }

    /// Requests a training cycle, or joins the one in progress. Returns its number.
    pub async fn retrain(&self) -> Result<u64, Error> {
        let number = self.retraining_status().await?.state.next_cycle();
        self.propose(REQUESTED.set(&number)).await.map(|_| number)
    }

    /// Updates the retraining settings and returns the resulting status.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if a value is out of range. See also [`ClusterClient::propose`].
    pub async fn update_retraining(
        &self,
        update: RetrainingUpdate,
    ) -> Result<LearningStatus, Error> {
        let mut status = self.retraining_status().await?;
        let before = status.state.schedule;
        let schedule = &mut status.state.schedule;
        for (name, requested, (min, max), value) in [
            ("hours", update.hours, (1, 8_760), &mut schedule.hours),
            ("labels", update.labels, (1, 4_096), &mut schedule.labels),
            ("trials", update.trials, (0, 30), &mut schedule.trials),
            ("percent", update.percent, (1, 100), &mut schedule.percent),
        ] {
            if requested.is_some_and(|requested| !(min..=max).contains(&requested)) {
                return Err(Error::Declined(format!("{name} must be between {min} and {max}")));
            }
            *value = requested.unwrap_or(*value);
        }

        if *schedule != before {
            self.propose(SCHEDULE.set(schedule)).await?;
        }
        if let Some(federated) = update.federated {
            let command = if federated { FEDERATED.set(&true) } else { FEDERATED.clear() };
            self.propose(command).await?;
            status.state.federated = federated;
        }
        if let Some(mode) = update.mode {
            self.propose(MODE.set(&mode)).await?;
            status.state.mode = mode;
        }
        if update.mode == Some(LearningMode::Paused) {
            self.propose(REQUESTED.clear()).await?;
        }
        Ok(status)
    }
}
