use std::{fs, sync::Arc};

use pallas_network::facades::{KeepAliveLoop, PeerServer};
use pallas_network::miniprotocols::chainsync::{ClientRequest, HeaderContent, N2NServer, Tip};
use pallas_network::miniprotocols::handshake::{n2n::VersionData, RefuseReason};
use pallas_network::miniprotocols::{blockfetch, Point};
use pallas_network::multiplexer::Bearer;
use pallas_traverse::MultiEraBlock;
use tokio::net::TcpListener;

use crate::Outcome;

/// The newest that the library can write.
const NEWEST_VERSION: u64 = 14;

/// What a follower is told: of a block, or, where there is none, that the chain goes on behind a point.
struct Step {
    tip: Tip,
    /// A pair of kind and block.
    block: Vec<u8>,
}

fn read_steps(file: &str) -> Result<Vec<Step>, Box<dyn std::error::Error + Send + Sync>> {
    let text = fs::read_to_string(file)?;
    text.lines()
        .map(|line| {
            let fields: Vec<&str> = line.split(' ').collect();
            let point = Point::Specific(fields[0].parse()?, hex::decode(fields[2])?);
            let block = match fields[3..] {
                [kind, block] => [vec![0x82, kind.parse()?], hex::decode(block)?].concat(),
                _ => vec![],
            };
            Ok(Step { tip: Tip(point, fields[1].parse()?), block })
        })
        .collect()
}

/// Tells each node that connects the same story, from the origin on.
pub async fn serve(address: &str, magic: u64, file: &str) -> Outcome {
    let steps = Arc::new(read_steps(file)?);
    let listener = TcpListener::bind(address).await?;
    println!("listening");
    loop {
        let mut peer = PeerServer::new(Bearer::accept_tcp(&listener).await?.0);
        match agree(&mut peer, magic).await {
            Ok(()) => drop(tokio::spawn(attend(peer, steps.clone()))),
            Err(error) => println!("refused {error}"),
        }
    }
}

/// `PeerServer::accept` takes only those who will not serve in their turn, which nodes do.
async fn agree(peer: &mut PeerServer, magic: u64) -> Outcome {
    let handshake = peer.handshake();
    let offered = handshake.receive_proposed_versions().await?.values.into_iter();
    let known = offered.filter(|(version, _)| *version <= NEWEST_VERSION);
    let (version, theirs) = known.max_by_key(|(version, _)| *version).ok_or("no common version")?;
    if theirs.network_magic != magic {
        handshake.refuse(RefuseReason::Refused(version, "another network".into())).await?;
        return Err("another network".into());
    }
    Ok(handshake.accept_version(version, VersionData::new(magic, true, Some(0), Some(false))).await?)
}

async fn attend(peer: PeerServer, steps: Arc<Vec<Step>>) {
    let PeerServer { plexer: _plexer, chainsync, blockfetch, keepalive, .. } = peer;
    let alive = KeepAliveLoop::server(keepalive).spawn();
    let outcome = tokio::try_join!(tell(chainsync, &steps), send(blockfetch, &steps));
    alive.abort();
    println!("ended {outcome:?}");
}

async fn tell(mut follower: N2NServer, steps: &[Step]) -> Outcome {
    let tip = &steps[steps.len() - 1].tip;
    let mut rest = steps.iter();
    let mut begun = false;
    while let Some(request) = follower.recv_while_idle().await? {
        if let ClientRequest::Intersect(_) = request {
            follower.send_intersect_found(Point::Origin, tip.clone()).await?;
        } else if !begun {
            begun = true;
            follower.send_roll_backward(Point::Origin, tip.clone()).await?;
        } else if let Some(Step { tip: Tip(point, _), block }) = rest.next() {
            if block.is_empty() {
                follower.send_roll_backward(point.clone(), tip.clone()).await?;
                continue;
            }
            let header = MultiEraBlock::decode(block)?.header().cbor().to_vec();
            let prefix = Some((block[1], block.len() as u64));
            follower.send_roll_forward(HeaderContent { variant: 0, byron_prefix: prefix, cbor: header }, tip.clone()).await?;
        } else {
            follower.send_await_reply().await?;
            std::future::pending::<()>().await;
        }
    }
    Ok(())
}

/// Gives ranges of blocks, which follow one another in the story.
async fn send(mut fetcher: blockfetch::Server, steps: &[Step]) -> Outcome {
    while let Some(blockfetch::BlockRequest((from, to))) = fetcher.recv_while_idle().await? {
        let blocks = || steps.iter().filter(|step| !step.block.is_empty());
        let first = blocks().position(|step| step.tip.0 == from).ok_or("an unknown block")?;
        let last = blocks().position(|step| step.tip.0 == to).ok_or("an unknown block")?;
        fetcher.send_block_range(blocks().take(last + 1).skip(first).map(|step| step.block.clone()).collect()).await?;
    }
    Ok(())
}
