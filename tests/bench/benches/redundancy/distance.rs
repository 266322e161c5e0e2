//! A TCP proxy that makes a server on loopback seem far away.

use std::{
    io::{self, Read, Write},
    net::{Shutdown, SocketAddr, TcpListener, TcpStream},
    sync::mpsc,
    thread,
    time::{Duration, Instant},
};

const PACKET_BYTES: usize = 64 << 10;
/// Like the window of TCP, this limits a connection to 4 MiB for each way across.
const PACKETS_UNDER_WAY: usize = 64;
/// A new connection waits as long as the handshakes of TCP and TLS would take.
const HANDSHAKE_ROUND_TRIPS: u32 = 2;

/// Returns the address of the proxy, which runs until the process ends.
pub(crate) fn proxy_to(server: SocketAddr, round_trip: Duration) -> io::Result<SocketAddr> {
    let listener = TcpListener::bind("127.0.0.1:0")?;
    let addr = listener.local_addr()?;
    thread::spawn(move || {
        for client in listener.incoming().flatten() {
            thread::spawn(move || connect(&client, server, round_trip));
        }
    });
    Ok(addr)
}

fn connect(client: &TcpStream, server: SocketAddr, round_trip: Duration) -> io::Result<()> {
    thread::sleep(round_trip * HANDSHAKE_ROUND_TRIPS);
    let server = TcpStream::connect(server)?;
    thread::scope(|scope| {
        scope.spawn(|| forward(client, &server, round_trip / 2));
        forward(&server, client, round_trip / 2)
    })
}

fn forward(mut from: &TcpStream, mut to: &TcpStream, delay: Duration) -> io::Result<()> {
    to.set_nodelay(true)?;
    let (sender, packets) = mpsc::sync_channel(PACKETS_UNDER_WAY);

    thread::scope(|scope| {
        scope.spawn(move || {
            let mut buffer = vec![0; PACKET_BYTES];
            while let Ok(length @ 1..) = from.read(&mut buffer) {
                if sender.send((Instant::now() + delay, buffer[..length].to_vec())).is_err() {
                    break;
                }
            }
        });

        for (due, packet) in packets {
            thread::sleep(due.saturating_duration_since(Instant::now()));
            to.write_all(&packet)?;
        }
        to.shutdown(Shutdown::Write)
    })
}
