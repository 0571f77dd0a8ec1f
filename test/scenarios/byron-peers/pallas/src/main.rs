//! Speaks the protocols of the Byron era with the public libraries of that name: see ../README.md.

mod client;
mod server;

use std::{env, error::Error};

pub type Outcome = Result<(), Box<dyn Error + Send + Sync>>;

#[tokio::main]
async fn main() {
    let arguments: Vec<String> = env::args().skip(1).collect();
    if let Err(error) = run(&arguments).await {
        println!("error {error:?}");
        std::process::exit(1);
    }
}

async fn run(arguments: &[String]) -> Outcome {
    let [command, address, magic, rest @ ..] = arguments else { return Err("COMMAND ADDRESS MAGIC ...".into()) };
    let magic: u64 = magic.parse()?;
    match (command.as_str(), rest) {
        ("follow", [count]) if address.starts_with('/') => client::follow_blocks(address, magic, count.parse()?).await,
        ("follow", [count]) => client::follow_headers(address, magic, count.parse()?).await,
        ("submit", [transaction]) => client::submit(address, magic, hex::decode(transaction)?).await,
        ("offer", [id, transaction]) => client::offer(address, magic, hex::decode(id)?, hex::decode(transaction)?).await,
        ("serve", [file]) => server::serve(address, magic, file).await,
        _ => Err("an unknown command".into()),
    }
}
