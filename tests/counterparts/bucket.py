"""DuckDB and PyArrow query the partitions that three nodes upload to MinIO."""

import json
import shutil
from pathlib import Path
from typing import Any

import boto3
import duckdb
import pyarrow.dataset
import pyarrow.fs
import pyarrow.parquet
import s3fs
from harness import FOLDER, NODES, OPENER, Cluster, require, until

USER = "watchfire"
PASSWORD = "only-for-this-test"
IN_US = pyarrow.dataset.field("site") == "us"
# The view that the manual shows.
VIEW = """CREATE VIEW events AS
SELECT time, tenant, site, log, day, source, product, class, src_ip, src_port, dst_ip, dst_port, user, query,
    server_name, http_host, raw
FROM read_parquet('s3://logs/watchfire/events/*/*/*/*/*.parquet', hive_partitioning = true);"""


class Bucket:
    def __init__(self, cluster: Cluster) -> None:
        require("minio")
        address = f"127.0.0.1:{cluster.spare_ports[0]}"
        self.url = f"http://{address}"
        self.config = f"""[archive]
seal_secs = 1
[archive.bucket]
url = "s3://logs/watchfire"
endpoint = "{self.url}"
partition_columns = false
"""
        cluster.env |= {"AWS_ACCESS_KEY_ID": USER, "AWS_SECRET_ACCESS_KEY": PASSWORD}

        settings = {"MINIO_ROOT_USER": USER, "MINIO_ROOT_PASSWORD": PASSWORD, "MINIO_UPDATE": "off",
                    "MINIO_BROWSER": "off", "HOME": str(cluster.dir)}
        cluster.spawn("minio", "server", "--address", address, "minio", env=cluster.env | settings)
        until("MinIO is ready", lambda: OPENER.open(f"{self.url}/minio/health/cluster", timeout=10))
        self.s3 = boto3.client("s3", endpoint_url=self.url, region_name="us-east-1",
                               aws_access_key_id=USER, aws_secret_access_key=PASSWORD)
        self.s3.create_bucket(Bucket="logs")

    def keys(self, prefix: str) -> list[str]:
        listing = self.s3.list_objects_v2(Bucket="logs", Prefix=f"watchfire/{prefix}")
        return [entry["Key"] for entry in listing.get("Contents", [])]

    def query(self, sql: str) -> list[list[Any]]:
        # DuckDB would have to download its own S3 client.
        files = s3fs.S3FileSystem(endpoint_url=self.url, key=USER, secret=PASSWORD, use_listings_cache=False,
                                  client_kwargs={"region_name": "us-east-1"})
        settings = {"autoinstall_known_extensions": False, "autoload_known_extensions": False}
        with duckdb.connect(config=settings) as database:
            database.register_filesystem(files)
            return [list(row) for row in database.execute(VIEW + sql).fetchall()]


def record(channel: str, day: int, user: str) -> str:
    return json.dumps({"EventTime": f"2026-01-{day:02}T08:00:00Z", "Hostname": "ws1", "EventID": 7,
                       "Channel": channel, "TargetUserName": user}) + "\n"


def send(cluster: Cluster, log: str, node: int = 0) -> None:
    cluster.call("POST", "/api/v1/logs", log.encode(), node=node)


def check_partitions(cluster: Cluster, bucket: Bucket) -> None:
    cluster.run("tenants", "add", "acme")
    cluster.settle()
    interleaved = [record(channel, 5, f"ann{n}") for n in range(20) for channel in ["Security", "System"]]
    send(cluster, "".join(interleaved) + record("Security", 6, "mallory"))
    send(cluster, record("Security", 5, "ben"), node=1)
    send(cluster, record("tenant=acme*", 5, "eve"), node=2)
    cluster.run("--tenant", "acme", "send", cluster.write("acme.json", record("Security", 5, "cid")))
    until("all partitions are uploaded", lambda: len(bucket.keys("events/")) >= 6)

    found = bucket.query("""SELECT site, log, day::TEXT, count(*) FROM events WHERE tenant = 'default'
        GROUP BY ALL ORDER BY ALL""")
    assert found == [
        ["ap", "tenant_acme_", "2026-01-05", 1],
        ["eu", "security", "2026-01-05", 20],
        ["eu", "security", "2026-01-06", 1],
        ["eu", "system", "2026-01-05", 20],
        ["us", "security", "2026-01-05", 1],
    ], found
    assert bucket.query("SELECT raw LIKE '%cid%' FROM events WHERE tenant = 'acme'") == [[True]]

    assert len(bucket.query("SELECT * FROM events")) == 44
    files = pyarrow.fs.S3FileSystem(endpoint_override=bucket.url, access_key=USER, secret_key=PASSWORD, region="us-east-1")
    assert pyarrow.parquet.read_table("logs/watchfire/events/", filesystem=files).num_rows == 44
    assert pyarrow.parquet.read_table("logs/watchfire/events/", filesystem=files, filters=IN_US).num_rows == 1
    dataset = pyarrow.dataset.dataset("logs/watchfire/events/", filesystem=files, partitioning="hive")
    assert dataset.to_table(filter=IN_US).num_rows == 1
    everything = "SELECT * FROM read_parquet('s3://logs/watchfire/events/*/*/*/*/*.parquet', union_by_name = true)"
    assert len(bucket.query(everything)) == 44

    by_field = """SELECT count(*) FROM read_parquet(
        's3://logs/watchfire/events/tenant=default/*/log=security/day=2026-01-05/*.parquet', union_by_name = true)
        WHERE EventID = 7 AND site = 'eu'"""
    assert bucket.query(by_field) == [[20]]


def check_exports(cluster: Cluster) -> None:
    cluster.run("archive", "export", "--partitioned", "--no-partition-columns", "--out", "renamed")
    assert pyarrow.parquet.read_table(cluster.dir / "renamed/events", filters=IN_US).num_rows == 1

    # By default, a reader that ignores the paths finds the partitions among the columns.
    cluster.run("archive", "export", "--partitioned", "--out", "kept")
    kept = cluster.dir / "kept/events"
    assert pyarrow.dataset.dataset(kept).to_table(filter=IN_US).num_rows == 1
    partitioning = pyarrow.dataset.partitioning(flavor="hive")
    assert pyarrow.parquet.read_table(kept, partitioning=partitioning, filters=IN_US).num_rows == 1


def check_pruning(bucket: Bucket) -> None:
    """Puts a damaged object into another day, which a query must not even open."""
    key = "watchfire/events/tenant=default/site=eu/log=security/day=2026-01-07/damaged.parquet"
    bucket.s3.put_object(Bucket="logs", Key=key, Body=b"damaged")
    sql = "SELECT count(raw) FROM events WHERE site = 'eu' AND log = 'security' AND day = '2026-01-06'"
    assert bucket.query(sql) == [[1]]
    bucket.s3.delete_object(Bucket="logs", Key=key)


def check_erasure(cluster: Cluster, bucket: Bucket) -> None:
    """Erases the only record of a partition."""
    cluster.run("privacy", "erase", "mallory", "--yes")
    assert bucket.query("SELECT count(*), count(*) FILTER (raw LIKE '%mallory%') FROM events") == [[43, 0]]


def check_restore(cluster: Cluster, bucket: Bucket) -> None:
    for name in NODES:
        cluster.kill(name)
        shutil.rmtree(cluster.dir / FOLDER / name / "archive")
    archive = cluster.dir / FOLDER / "eu-1" / "archive"
    archive.mkdir()
    for key in bucket.keys("events/tenant=default/"):
        bucket.s3.download_file("logs", key, str(archive / Path(key).name))

    for name in NODES:
        cluster.start_node(name)
    for node in range(len(NODES)):
        cluster.wait_ready(node)
    cluster.settle("--all")
    assert cluster.run("search", "* | count") == "42\n"
    assert cluster.run("search", "--site", "eu", "log:system | count") == "20\n"


def check_encryption(cluster: Cluster, bucket: Bucket) -> None:
    cluster.run("vault", "enable")
    send(cluster, record("Security", 5, "dora"))
    [key] = until("the segment is uploaded", lambda: bucket.keys("eu-1/"))
    assert bucket.s3.get_object(Bucket="logs", Key=key)["Body"].read().startswith(b"WFSEAL")
    # Neither this segment nor the restored parts have been added to the partitions.
    assert bucket.query("SELECT count(*) FROM events") == [[43]]

    export = cluster.dir / "export"
    cluster.run("archive", "export", "--partitioned", "--out", str(export))
    found = bucket.query(f"""SELECT tenant, site, log, day::TEXT FROM read_parquet(
        '{export}/events/*/*/*/*/*.parquet', hive_partitioning = true) WHERE raw LIKE '%dora%'""")
    assert found == [["default", "eu", "security", "2026-01-05"]], found


def run(cluster: Cluster) -> None:
    bucket = Bucket(cluster)
    cluster.start(bucket.config)
    check_partitions(cluster, bucket)
    check_exports(cluster)
    check_pruning(bucket)
    check_erasure(cluster, bucket)
    check_restore(cluster, bucket)
    check_encryption(cluster, bucket)
