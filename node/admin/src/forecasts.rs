//! Forecast queries.

use super::{Error, Node};
use datapath::forecast_client::Heard;
use report::forecasting::Wanted;

impl Node {
    /// Returns the node's forecasts of the cluster's hourly counts.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] with the reason for the failure.
    pub async fn forecasts(&self, wanted: &Wanted) -> Result<Heard, Error> {
        let asked = datapath::forecast_client::ask(&self.fabric, &self.address, wanted).await;
        asked.map_err(|why| Error::Declined(format!("{}: {why}", self.address)))
    }
}
