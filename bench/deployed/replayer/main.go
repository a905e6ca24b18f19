// A producer that costs almost nothing, also with TLS and with small requests: it repeats prepared Produce requests of version 8.
//
//	replayer ADDRESS FRAMES_FILE [CA_FILE]
//
// Each input line "SECONDS REQUESTS" starts a turn, which lasts until either limit is reached. The output line has the acknowledged
// requests and the seconds. The connections stay open between turns, so that no turn includes a handshake.
package main

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"runtime"
	"time"
)

const (
	connectionCount = 4
	inFlight        = 5
	// A partition without an error takes this many bytes of a response.
	partitionBytes = 36
)

type producer struct {
	connection net.Conn
	reader     *bufio.Reader
	frames     [][]byte
	// The index of the next frame. Each connection starts with another one.
	next     int
	response [4096]byte
}

func main() {
	// Additional threads would spin while they look for work, on cores that the server needs.
	runtime.GOMAXPROCS(1)
	frames := readFrames(os.Args[2])
	var producers []*producer
	for index := range connectionCount {
		connection := connect(os.Args[1], os.Args[3:])
		producers = append(producers, &producer{connection: connection, reader: bufio.NewReader(connection), frames: frames, next: index})
	}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		var seconds float64
		var requestsMax int
		_, err := fmt.Sscan(input.Text(), &seconds, &requestsMax)
		check(err)
		start := time.Now()
		end := start.Add(time.Duration(seconds * float64(time.Second)))
		counts := make(chan int)
		for _, each := range producers {
			go func() { counts <- each.send(end, requestsMax/connectionCount) }()
		}
		requests := 0
		for range producers {
			requests += <-counts
		}
		fmt.Println(requests, time.Since(start).Seconds())
	}
}

func readFrames(file string) (frames [][]byte) {
	rest, err := os.ReadFile(file)
	check(err)
	for len(rest) > 0 {
		size := 4 + binary.BigEndian.Uint32(rest)
		frames = append(frames, rest[:size])
		rest = rest[size:]
	}
	return frames
}

func connect(address string, caFiles []string) net.Conn {
	connection, err := net.Dial("tcp", address)
	check(err)
	if len(caFiles) == 0 {
		return connection
	}
	pem, err := os.ReadFile(caFiles[0])
	check(err)
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(pem)
	// Like Java, send full TLS records from the start.
	secured := tls.Client(connection, &tls.Config{RootCAs: trusted, ServerName: "localhost", DynamicRecordSizingDisabled: true})
	check(secured.Handshake())
	return secured
}

// send returns the number of requests when all of them are acknowledged.
func (p *producer) send(end time.Time, requestsMax int) int {
	check(p.connection.SetDeadline(end.Add(2 * time.Minute)))
	sent := 0
	for acknowledged := 0; ; acknowledged++ {
		for ; sent-acknowledged < inFlight && sent < requestsMax && time.Now().Before(end); sent++ {
			_, err := p.connection.Write(p.frames[p.next%len(p.frames)])
			check(err)
			p.next++
		}
		if acknowledged == sent {
			return sent
		}
		p.readResponse()
	}
}

// readResponse exits the process if a partition has an error.
func (p *producer) readResponse() {
	_, err := io.ReadFull(p.reader, p.response[:4])
	check(err)
	body := p.response[:binary.BigEndian.Uint32(p.response[:4])]
	_, err = io.ReadFull(p.reader, body)
	check(err)
	// The correlation id and the number of topics precede the name of the one topic.
	partitions := body[10+binary.BigEndian.Uint16(body[8:]):]
	for index := range binary.BigEndian.Uint32(partitions) {
		if code := binary.BigEndian.Uint16(partitions[4+index*partitionBytes+4:]); code != 0 {
			log.Fatalf("a write failed with error %d", int16(code))
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
