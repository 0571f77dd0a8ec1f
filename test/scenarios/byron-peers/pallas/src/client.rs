use pallas_network::facades::{NodeClient, PeerClient};
use pallas_network::miniprotocols::chainsync::NextResponse;
use pallas_network::miniprotocols::localtxsubmission::EraTx;
use pallas_network::miniprotocols::txsubmission::{EraTxBody, EraTxId, Request, TxIdAndSize};
use pallas_network::miniprotocols::Point;
use pallas_traverse::{MultiEraBlock, MultiEraHeader};

use crate::Outcome;

const BYRON: u16 = 0;

/// Prints the hashes of the first blocks, and fetches the last one.
pub async fn follow_headers(address: &str, magic: u64, count: usize) -> Outcome {
    let mut peer = PeerClient::connect(address, magic).await?;
    peer.chainsync().intersect_origin().await?;
    let mut last = Point::Origin;
    for left in (0..count).rev() {
        let header = loop {
            if let NextResponse::RollForward(header, _) = peer.chainsync().request_next().await? {
                break header;
            }
        };
        let header = MultiEraHeader::decode(header.variant, header.byron_prefix.map(|(kind, _)| kind), &header.cbor)?;
        println!("{}", header.hash());
        if left == 0 {
            last = Point::Specific(header.slot(), header.hash().to_vec());
        }
    }
    let body = peer.blockfetch().fetch_single(last).await?;
    // Without the pair of kind and block around it.
    println!("body {}", body.len() - 2);
    Ok(())
}

/// The same over a unix socket, where whole blocks come.
pub async fn follow_blocks(address: &str, magic: u64, count: usize) -> Outcome {
    let mut node = NodeClient::connect(address, magic).await?;
    node.chainsync().intersect_origin().await?;
    let mut left = count;
    while left > 0 {
        if let NextResponse::RollForward(block, _) = node.chainsync().request_next().await? {
            println!("{}", MultiEraBlock::decode(&block)?.hash());
            left -= 1;
        }
    }
    Ok(())
}

/// Gives a transaction to a node on this machine.
pub async fn submit(address: &str, magic: u64, transaction: Vec<u8>) -> Outcome {
    let mut node = NodeClient::connect(address, magic).await?;
    node.submission().submit_tx(EraTx(BYRON, transaction)).await.map_err(|error| format!("{error:?}"))?;
    println!("accepted");
    Ok(())
}

/// Has a transaction for another node, and ends when that has taken it.
pub async fn offer(address: &str, magic: u64, id: Vec<u8>, transaction: Vec<u8>) -> Outcome {
    let mut peer = PeerClient::connect(address, magic).await?;
    let client = peer.txsubmission();
    client.send_init().await?;
    loop {
        match client.next_request().await? {
            Request::TxIds(0, _) | Request::TxIdsNonBlocking(0, _) => {
                let size = transaction.len() as u32;
                client.reply_tx_ids(vec![TxIdAndSize(EraTxId(BYRON, id.clone()), size)]).await?
            }
            Request::Txs(_) => client.reply_txs(vec![EraTxBody(BYRON, transaction.clone())]).await?,
            _ => break,
        }
    }
    println!("taken");
    Ok(())
}
