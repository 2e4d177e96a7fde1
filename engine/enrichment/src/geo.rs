//! Looks up addresses in a MaxMind DB file with the record layout of GeoIP2 and GeoLite2.

use crate::types::{Attributes, Error, MAX_VALUE_BYTES, TableSummary};
use domain::Timestamp;
use domain::context::Attribute;
use domain::event::Value;
use maxminddb::{LookupResult, MaxMindDbError, Reader, WithinOptions};
use serde::Deserialize;
use std::collections::BTreeSet;
use std::net::IpAddr;

/// The marker before the metadata, which takes at most the last 128 KiB of a file.
const METADATA_MARKER: &[u8] = b"\xab\xcd\xefMaxMind.com";
const MAX_METADATA_BYTES: usize = 128 << 10;

/// The networks that are read to recognize the layout.
const SAMPLE_NETWORKS: usize = 10_000;

/// Less accurate coordinates are usually the center of a large country. They would turn a change of
/// provider into impossible travel.
const MAX_ACCURACY_KM: u16 = 500;

#[derive(Default, Deserialize)]
#[serde(default)]
struct Record<'a> {
    #[serde(borrow)]
    country: GeoRecord<'a>,
    #[serde(borrow)]
    city: GeoRecord<'a>,
    location: Location,
    autonomous_system_number: Option<u32>,
    autonomous_system_organization: Option<&'a str>,
    #[serde(borrow)]
    traits: Traits<'a>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct GeoRecord<'a> {
    iso_code: Option<&'a str>,
    #[serde(borrow)]
    names: Names<'a>,
}

#[derive(Default, Deserialize)]
struct Names<'a> {
    en: Option<&'a str>,
}

#[derive(Default, Deserialize)]
struct Location {
    latitude: Option<f64>,
    longitude: Option<f64>,
    accuracy_radius: Option<u16>,
}

/// The Enterprise databases have the autonomous system here.
#[derive(Default, Deserialize)]
struct Traits<'a> {
    autonomous_system_number: Option<u32>,
    autonomous_system_organization: Option<&'a str>,
}

impl Record<'_> {
    /// Adds the attributes that `attributes` lacks.
    fn add_to(&self, attributes: &mut Attributes) {
        let mut add = |attribute, value| _ = attributes.entry(attribute).or_insert(value);
        let Self { country, city, location, traits, .. } = self;

        let organization =
            self.autonomous_system_organization.or(traits.autonomous_system_organization);
        for (attribute, text) in [
            (Attribute::Country, country.iso_code),
            (Attribute::City, city.names.en),
            (Attribute::Organization, organization),
        ] {
            if let Some(text) = text.filter(|text| !text.is_empty()) {
                let text = &text[..text.floor_char_boundary(MAX_VALUE_BYTES)];
                add(attribute, Value::Text(text.into()));
            }
        }

        if let Some(number) = self.autonomous_system_number.or(traits.autonomous_system_number) {
            add(Attribute::Asn, Value::Int(number.into()));
        }
        if let (Some(latitude), Some(longitude)) = (location.latitude, location.longitude)
            && location.accuracy_radius.is_none_or(|radius| radius <= MAX_ACCURACY_KM)
        {
            add(Attribute::Latitude, Value::Float(latitude));
            add(Attribute::Longitude, Value::Float(longitude));
        }
    }
}

pub fn is_database(bytes: &[u8]) -> bool {
    let tail = &bytes[bytes.len().saturating_sub(MAX_METADATA_BYTES)..];
    tail.windows(METADATA_MARKER.len()).any(|window| window == METADATA_MARKER)
}

/// A MaxMind DB file in memory.
pub struct GeoDatabase(Reader<Vec<u8>>);

impl GeoDatabase {
    /// Opens a database, and checks that its first records yield an attribute.
    pub fn open(bytes: Vec<u8>) -> Result<Self, Error> {
        let database = Self(Reader::from_source(bytes)?);
        if database.has_known_layout()? { Ok(database) } else { Err(Error::Layout) }
    }

    fn has_known_layout(&self) -> Result<bool, Error> {
        let mut attributes = Attributes::new();
        for network in self.networks()?.take(SAMPLE_NETWORKS) {
            if let Ok(Some(record)) = network?.decode::<Record<'_>>() {
                record.add_to(&mut attributes);
            }
            if !attributes.is_empty() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns the leaves of the search tree. The limit ends the walk if the tree has a cycle.
    fn networks(
        &self,
    ) -> Result<impl Iterator<Item = Result<LookupResult<'_, Vec<u8>>, MaxMindDbError>>, Error>
    {
        let all = self.0.networks(WithinOptions::default().include_networks_without_data())?;
        // Each node has two branches, so a valid tree has fewer leaves than this.
        Ok(all.take(2 * self.0.metadata().node_count as usize + 1))
    }

    /// Decodes each distinct record once.
    pub fn verify(&self) -> Result<(), Error> {
        let mut seen = BTreeSet::new();
        for network in self.networks()? {
            let network = network?;
            if seen.insert(network.offset()) {
                network.decode::<Record<'_>>()?;
            }
        }
        Ok(())
    }

    pub fn summary(&self) -> TableSummary {
        let metadata = self.0.metadata();
        let micros = i64::try_from(metadata.build_epoch).unwrap_or(0).saturating_mul(1_000_000);
        TableSummary::Geoip {
            database: metadata.database_type.clone(),
            built: Timestamp::from_micros(micros),
        }
    }

    /// Adds the attributes of an address that `attributes` lacks. In a verified database, a lookup
    /// fails only for an IPv6 address if the database has none.
    pub fn add(&self, address: IpAddr, attributes: &mut Attributes) {
        if let Ok(found) = self.0.lookup(address)
            && let Ok(Some(record)) = found.decode::<Record<'_>>()
        {
            record.add_to(attributes);
        }
    }
}
