// The clients of many small services. Each topic has a producer of single records, and two groups with one consumer each.
//
//	fleet BOOTSTRAP TOPIC...
//
// Each input line "RECORDS SECONDS" starts a turn, which spreads the records over that time and over the topics at random. It ends when
// both groups have read each record once. The output line has the median and the p99 of the milliseconds from send to consumer.
package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	groupsPerTopic = 2
	valueBytes     = 300
	// The first turn also waits for the groups to form.
	deliveryTimeout = 2 * time.Minute
)

// A record is identified by its key, a number that is unique in the run.
type delivery struct {
	record uint64
	group  int
}

type arrival struct {
	delivery
	at time.Time
}

type fleet struct {
	producers []*kgo.Client
	arrivals  chan arrival
	sent      uint64
}

func main() {
	brokers := kgo.SeedBrokers(strings.Split(os.Args[1], ",")...)
	services := fleet{arrivals: make(chan arrival, 1<<18)}
	for _, topic := range os.Args[2:] {
		producer := connect(brokers, kgo.DefaultProduceTopic(topic), kgo.ProducerLinger(0), kgo.ProducerBatchCompression(kgo.NoCompression()))
		services.producers = append(services.producers, producer)
		for group := range groupsPerTopic {
			go services.consume(connect(brokers, kgo.ConsumeTopics(topic), kgo.ConsumerGroup(fmt.Sprintf("%s-%d", topic, group))), group)
		}
	}
	var records int
	var seconds float64
	for {
		if _, err := fmt.Scan(&records, &seconds); err != nil {
			return
		}
		delays := services.await(services.send(records, seconds))
		fmt.Println(delays[len(delays)/2], delays[len(delays)*99/100])
	}
}

func connect(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(options...)
	if err != nil {
		log.Fatal(err)
	}
	return client
}

func (f *fleet) consume(client *kgo.Client, group int) {
	for {
		fetches := client.PollFetches(context.Background())
		if err := fetches.Err(); err != nil {
			log.Fatal("a fetch failed: ", err)
		}
		for _, record := range fetches.Records() {
			f.arrivals <- arrival{delivery{binary.BigEndian.Uint64(record.Key), group}, time.Now()}
		}
	}
}

// send returns the expected deliveries, each with the time at which its record was due.
func (f *fleet) send(records int, seconds float64) map[delivery]time.Time {
	moments := make([]time.Duration, records)
	for index := range moments {
		moments[index] = time.Duration(rand.Float64() * seconds * float64(time.Second))
	}
	slices.Sort(moments)
	expected := map[delivery]time.Time{}
	start := time.Now()
	for _, moment := range moments {
		due := start.Add(moment)
		time.Sleep(time.Until(due))
		f.sent++
		for group := range groupsPerTopic {
			expected[delivery{f.sent, group}] = due
		}
		record := &kgo.Record{Key: binary.BigEndian.AppendUint64(nil, f.sent), Value: make([]byte, valueBytes)}
		f.producers[rand.IntN(len(f.producers))].Produce(context.Background(), record, func(_ *kgo.Record, err error) {
			if err != nil {
				log.Fatal("a record was not acknowledged: ", err)
			}
		})
	}
	return expected
}

// await returns the sorted delays in milliseconds.
func (f *fleet) await(expected map[delivery]time.Time) []float64 {
	var delays []float64
	timeout := time.After(deliveryTimeout)
	for len(expected) > 0 {
		select {
		case next := <-f.arrivals:
			due, isExpected := expected[next.delivery]
			if !isExpected {
				log.Fatalf("record %d was read twice by one group, or was never sent", next.record)
			}
			delete(expected, next.delivery)
			delays = append(delays, next.at.Sub(due).Seconds()*1000)
		case <-timeout:
			log.Fatalf("%d deliveries are still missing after %v", len(expected), deliveryTimeout)
		}
	}
	slices.Sort(delays)
	return delays
}
