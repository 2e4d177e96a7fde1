//! The log of a device with regular traffic.

/// Returns the connections of one device. About one in a hundred goes to an unusual port.
pub fn log(device: &str, rows: usize) -> String {
    let line = |n: usize| {
        let (port, bytes) = if n % 101 == 100 { (23, 1_300) } else { (443, 300 + n * n % 997) };
        let record = serde_json::json!({
            "ts": 1_767_571_200 + n * 60 + n * n % 53, "uid": format!("C{n}"),
            "id.orig_h": device, "id.orig_p": 40_000 + n, "id.resp_h": "10.0.9.1",
            "id.resp_p": port, "proto": "tcp", "conn_state": "SF", "duration": 1 + n % 7,
            "orig_bytes": bytes, "resp_bytes": 2_000 + n * 31 % 800,
        });
        format!("{record}\n")
    };
    (0..rows).map(line).collect()
}
