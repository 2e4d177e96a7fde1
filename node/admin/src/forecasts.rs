//! What the next hours bring, as a node has learned it.

use super::{Error, Node};
use datapath::forecast_client::Heard;
use report::forecasting::Wanted;

impl Node {
    /// Forecasts of what the cluster counted.
    ///
    /// # Errors
    /// [`Error::Declined`] with the node's reason.
    pub async fn forecasts(&self, wanted: &Wanted) -> Result<Heard, Error> {
        let asked = datapath::forecast_client::ask(&self.fabric, &self.address, wanted).await;
        asked.map_err(|why| Error::Declined(format!("{}: {why}", self.address)))
    }
}
