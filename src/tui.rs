//! `watchfire console`: a live terminal UI for a cluster.

mod app;
mod draw;
mod live;
mod recording;
mod rows;
mod snapshot;
mod triage;

use crate::options::TimeUnit;
use anyhow::{Result, bail};
use app::{App, UiCommand};
use clap::Args;
use live::LiveClient;
use ratatui::crossterm::event::{self, Event, KeyEventKind};
use ratatui::{DefaultTerminal, restore, try_init};
use recording::{Recorder, Recording};
use std::io::IsTerminal as _;
use std::path::PathBuf;
use std::time::{Duration, Instant};

const POLL_INTERVAL: Duration = Duration::from_millis(50);

const AFTER_HELP: &str = "\
Keys:
  1 to 6, Tab    overview, incidents, actors, cluster, models, audit log
  j k, arrows    move; PageUp, PageDown, g and G move further
  Enter, Esc     open or close an incident's history and explanation
  /              filter rows
  a m u          on an incident: acknowledge, comment, undo
  c t f e        close it: without a reason, as a true positive, a false positive, or expected
  z              pause updates
  ?  q           help; quit

Examples:
  watchfire console
  watchfire console --record night.jsonl     record all snapshots
  watchfire console --replay night.jsonl     replay: arrows seek, space plays";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Operator configuration with node addresses and a certificate
    #[arg(long, value_name = "FILE", default_value = crate::backend::default_cluster())]
    cluster: PathBuf,
    /// Time between refreshes
    #[arg(long, value_name = "DURATION")]
    #[arg(default_value = "1s", value_parser = TimeUnit::SECONDS.whole::<u64>(1..=3_600))]
    every: u64,
    /// Record all snapshots to this file
    #[arg(long, value_name = "FILE", conflicts_with = "replay")]
    record: Option<PathBuf>,
    /// Replay a recording
    #[arg(long, value_name = "FILE")]
    replay: Option<PathBuf>,
}

enum SnapshotSource {
    Live { client: Box<LiveClient>, recorder: Option<Recorder> },
    Replay(Recording),
}

impl SnapshotSource {
    /// Passes new snapshots and responses to `app`, and returns whether there were any.
    fn update(&mut self, app: &mut App) -> Result<bool> {
        let mut updated = false;
        match self {
            Self::Live { client, recorder } => {
                for snapshot in client.snapshots.try_iter() {
                    if let Some(recorder) = recorder {
                        recorder.append(&snapshot)?;
                    }
                    app.update(snapshot);
                    updated = true;
                }
                for response in client.responses.try_iter() {
                    app.handle_response(response);
                    updated = true;
                }
            }
            Self::Replay(replay) => {
                if let Some(snapshot) = replay.next() {
                    app.update(snapshot.clone());
                    updated = true;
                }
            }
        }
        Ok(updated)
    }
}

pub fn run(args: &Arguments) -> Result<()> {
    if !std::io::stdout().is_terminal() {
        bail!(
            "the console requires a terminal; use `watchfire cluster status` or `watchfire \
             incidents list` instead"
        );
    }

    let mut source = match &args.replay {
        Some(path) => SnapshotSource::Replay(Recording::read(path)?),
        None => {
            let recorder = args.record.as_deref().map(Recorder::create).transpose()?;
            let every = Duration::from_secs(args.every);
            let client = Box::new(LiveClient::start(&args.cluster, every)?);
            SnapshotSource::Live { client, recorder }
        }
    };

    let mut terminal = try_init()?;
    let result = event_loop(&mut terminal, &mut source);
    restore();
    result
}

fn event_loop(terminal: &mut DefaultTerminal, source: &mut SnapshotSource) -> Result<()> {
    let mut app = App::new(matches!(source, SnapshotSource::Replay(_)));
    let mut last_draw = None::<Instant>;
    loop {
        let updated = source.update(&mut app)?;
        // Redraw every second even without updates, so that the displayed age advances.
        if updated || last_draw.is_none_or(|last_draw| last_draw.elapsed() > Duration::from_secs(1))
        {
            terminal.draw(|frame| draw::draw(frame, &mut app))?;
            last_draw = Some(Instant::now());
        }

        if !event::poll(POLL_INTERVAL)? {
            continue;
        }
        // Any terminal event, including a resize, forces a redraw.
        last_draw = None;
        let Event::Key(key) = event::read()? else { continue };
        if key.kind == KeyEventKind::Release {
            continue;
        }

        match (app.handle_key(key), &mut *source) {
            (Some(UiCommand::Quit), _) => return Ok(()),
            (Some(UiCommand::Request(request)), SnapshotSource::Live { client, .. }) => {
                client.send(request)
            }
            (Some(UiCommand::Seek(step)), SnapshotSource::Replay(replay)) => replay.seek(step),
            _ => {}
        }
    }
}
