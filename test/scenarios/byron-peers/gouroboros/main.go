// Command gouroboros speaks the protocols of the Byron era with the public library of that name: see ../README.md.
//
//	follow ADDRESS MAGIC COUNT          prints the hashes of the first blocks and, over TCP, the size of the last body
//	submit SOCKET MAGIC TRANSACTION     submits a hex transaction
//	offer ADDRESS MAGIC ID TRANSACTION  offers a transaction until the node has fetched it
//	serve ADDRESS MAGIC FILE            serves the events in the file
//
// In that file, "SLOT NUMBER HASH KIND BLOCK" is a block, and "SLOT NUMBER HASH" is a rollback. An address is HOST:PORT
// or the absolute path of a socket. The program uses no other address.
package main

import (
	"fmt"
	"net"
	"os"
	"strconv"

	ouroboros "github.com/blinklabs-io/gouroboros"
)

func main() {
	command, address, arguments := os.Args[1], os.Args[2], os.Args[4:]
	magic := uint32(must(strconv.ParseUint(os.Args[3], 10, 32)))
	switch command {
	case "follow":
		follow(address, magic, must(strconv.Atoi(arguments[0])))
	case "submit":
		submit(address, magic, arguments[0])
	case "offer":
		offer(address, magic, arguments[0], arguments[1])
	case "serve":
		serve(address, magic, arguments[0])
	}
}

// connect dials a node: a path is that of a unix socket. When the connection fails, the program ends.
func connect(address string, magic uint32, options ...ouroboros.ConnectionOptionFunc) *ouroboros.Connection {
	network := "tcp"
	if address[0] == '/' {
		network = "unix"
	}
	return begin(must(net.Dial(network, address)), magic, network == "tcp", options...)
}

func begin(socket net.Conn, magic uint32, withNode bool, options ...ouroboros.ConnectionOptionFunc) *ouroboros.Connection {
	options = append(options, ouroboros.WithConnection(socket), ouroboros.WithNetworkMagic(magic), ouroboros.WithNodeToNode(withNode))
	connection := must(ouroboros.NewConnection(options...))
	go func() { check(<-connection.ErrorChan()) }()
	return connection
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		fmt.Println("error", err)
		os.Exit(1)
	}
}
