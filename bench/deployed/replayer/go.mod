module ottla.dev/bench/replayer

go 1.27
