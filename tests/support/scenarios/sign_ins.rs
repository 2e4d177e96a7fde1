//! Sign-ins as Microsoft Graph exports them.

use serde_json::{Value, json};

/// An address with its location.
#[derive(Clone, Copy)]
pub struct Place {
    pub address: &'static str,
    pub latitude: f64,
    pub longitude: f64,
}

pub const HOME: Place = Place { address: "198.51.100.20", latitude: 41.4, longitude: 2.2 };

/// Returns a successful sign-in, `secs` seconds after 8:00 on 5 January 2026.
pub fn sign_in(secs: i64, user: &str, place: Place) -> Value {
    let time = jiff::Timestamp::from_second(1_767_600_000 + secs).unwrap();
    json!({
        "id": format!("1-{user}-{secs}"),
        "createdDateTime": time.to_string(),
        "userPrincipalName": user,
        "ipAddress": place.address,
        "status": { "errorCode": 0 },
        "location": {
            "geoCoordinates": { "latitude": place.latitude, "longitude": place.longitude },
        },
    })
}

/// Returns six wrong passwords, which would be guessing if they were twice as many.
pub fn typos() -> Vec<Value> {
    let typo = |secs: i64| {
        let mut record = sign_in(secs * 10, "ann", HOME);
        record["status"]["errorCode"] = 50_126.into();
        record
    };
    (0..6).map(typo).collect()
}
