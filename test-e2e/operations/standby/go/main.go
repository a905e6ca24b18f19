// The application of franz-go; see ../application.ts.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

var background = context.Background()

func main() {
	bootstrap, name, stopFile := os.Args[1], os.Args[2], os.Args[3]
	go write(bootstrap, name, stopFile)
	copyInputs(bootstrap, name)
}

func write(bootstrap, name, stopFile string) {
	client, err := kgo.NewClient(kgo.SeedBrokers(bootstrap), kgo.AlwaysRetryEOF())
	must(err)
	for number := 0; !exists(stopFile); number++ {
		value := []byte(strconv.Itoa(number))
		client.Produce(background, &kgo.Record{Topic: name + "-in", Key: value, Value: value}, func(_ *kgo.Record, err error) {
			if err == nil {
				fmt.Println("acknowledged", number)
			} else {
				fmt.Println("failed", number, err)
			}
		})
		time.Sleep(20 * time.Millisecond)
	}
	must(client.Flush(background))
	fmt.Println("written")
}

// A session returns an error if a refused connection interrupts the end of its transaction, and cannot be used afterwards.
func copyInputs(bootstrap, name string) {
	for {
		session, err := kgo.NewGroupTransactSession(
			kgo.SeedBrokers(bootstrap),
			kgo.AlwaysRetryEOF(),
			// After a switch, franz-go dials the coordinator of the closed site until it refreshes its metadata.
			kgo.MetadataMaxAge(10*time.Second),
			kgo.TransactionalID(name),
			kgo.ConsumerGroup(name),
			kgo.ConsumeTopics(name+"-in"),
			kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		)
		must(err)
		// This ends the transaction of the former session, whose offsets would keep the new one from reading until its timeout.
		_, _, err = session.Client().ProducerID(background)
		for err == nil {
			err = copyBatch(session, name)
		}
		log.Println("new session after:", err)
		session.Close()
		time.Sleep(500 * time.Millisecond)
	}
}

func copyBatch(session *kgo.GroupTransactSession, name string) error {
	fetches := session.PollFetches(background)
	fetches.EachError(func(_ string, _ int32, err error) { log.Println("poll:", err) })
	records := fetches.Records()
	if len(records) == 0 {
		return nil
	}
	if err := session.Begin(); err != nil {
		return err
	}
	copies := make([]*kgo.Record, len(records))
	for index, record := range records {
		copies[index] = &kgo.Record{Topic: name + "-out", Key: record.Key, Value: record.Value}
	}
	produceErr := session.ProduceSync(background, copies...).FirstErr()
	isCommitted, err := session.End(background, produceErr == nil)
	if isCommitted {
		fmt.Println("copied", string(records[len(records)-1].Value))
	}
	return err
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
