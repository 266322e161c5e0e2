# What a person types. Each target says what it needs, and installs it where it may.
#
#   make demo [FILE=film.mp4]   three nodes store a video, and it plays on while their leader is killed
#   make install [PREFIX=DIR]   the optimised programs, their man pages and completions, into /usr/local
#   make install-vision [MODEL=FOLDER]   the program and the model for `vsctl search --seen`; downloads 815 MB unless MODEL is a folder
#   make deb                    the Debian packages v-stack and v-stack-client, into target/debian
#   make image [BASE=IMAGE]     the container image, with Docker or Podman
#   make dist [ENGINE=docker]   the packages, an archive and checksums, into target/dist; with ENGINE also the image
#   make test                   the quick tests and a story for each main subject, on the demo's build
#   make test ALL=1             all tests, on an optimised build; CI runs `make lint` and then this
#   make test ONLY=moves::      those of all tests that have these words in their names; also with ALL=1
#   make check                  before a push: the lints, the quick tests, the main stories, and the subjects that your changes touch
#   make lint / make fix        style and lints; fix also writes generated files
#   make long                   the slow suites: 2 GiB upload, 50 kills, all real media, long histories, storms, moves that are struck at every step, a long lab, 50 lives of a library, 200 seeds, 1,000 seeds of the real Raft
#   make soak [MINUTES=60]      five nodes under load and kills: the share of requests that succeed, and whether anything keeps growing
#   make browsers               Chromium, Firefox, WebKit, ffplay and mpv against the gateway: all real media, a 5 GB upload
#   make deployment             the samples for nginx, Caddy and Prometheus with those servers, and traces with otel-tui; it installs them
#   make notifiers              notifiers against ntfy and an SMTP server, which it installs
#   make brokers                sinks against RabbitMQ, the Kafka broker Tansu and a mock of Kafka, which it installs
#   make opensearch             search against OpenSearch, which it installs
#   make s3                     tiers and backups against MinIO, SeaweedFS and Garage, which it installs
#   make speech                 a transcript by whisper.cpp, which it installs with a model; needs espeak-ng
#   make vision                 the search by picture with its real model, which it installs
#   make import                 imports with yt-dlp, which it installs, from pages and feeds on loopback
#   make apps                   Jellyfin's mpv shim and its libraries for Python and TypeScript, and GNOME's WebDAV client; it installs them
#   make encoders               streams from OBS, GStreamer and a recent ffmpeg, which it installs
#   make mixed                  a rolling upgrade from the previous release under playback, and the way back
#   make check-config           config/deploy and config/monitoring, each with its own linter
#   make packages               the ways to install, in a fresh Debian root under systemd and in Podman; needs root and micromamba
#   make kubernetes             the files of config/deploy in a Kubernetes of four machines; installs that and Podman, and needs root, micromamba and cgroup v1
#   make image-test             the compose file for one machine, with the machine's own Docker and ports
#   make model [MINUTES=10]     the chunk store against its model, on a simulated disk that fails
#   make sim [MINUTES=10]       the cores of a whole cluster under simulated faults, seed after seed
#   make mutants                whether the simulator catches each mistake that is made on purpose, and after how many seeds
#   make coverage [SEEDS=0..200] lines of the cores that the simulator goes through
#   make fuzz [MINUTES=5]       cargo-fuzz for so long on each of our parsers, or on those of PARSERS
#   make nightly [MINUTES=60]   simulator, model, histories, lives and fuzzers for so long each, and one summary of it
#   make bench [JSON=FILE]      how fast chunk store, metadata, redundancy, gateway, player, streams, encoding and a large library are, beside peers measured in the same run
#   make bench BENCH=cluster [PARTS="calls death"] [QUICK=1]      one benchmark, some of its parts, or only whether it runs
#   make bench BENCH=headline [AGAINST=DIR]      the figures that people wait for, in about a quarter of an hour; fails if the programs in DIR are faster
#   make bench NO_SHA=1         the same with a build whose hashes do without the processor's SHA instructions

SHELL := /bin/bash
.DEFAULT_GOAL := help
.PHONY: notifiers install-vision vision kubernetes
.PHONY: deb image image-test dist packages check-config release help demo install mixed deployment brokers opensearch s3 speech encoders import apps soak test check browsers lint fix long sim mutants coverage model fuzz nightly bench need need-engine need-lint need-root need-tests build test-build clean

# Every target shares one RocksDB, which .dev/rocksdb.sh fetches or compiles once for this user. Programs that leave the
# build folder get the static one, so that they need nothing from the cache when they run.
CARGO = . .dev/env.sh && cargo
RELEASE_CARGO = export VS_ROCKSDB=source && $(CARGO)
export RUSTC_WRAPPER ?= $(CURDIR)/.dev/rustc-wrapper.sh
PROGRAMS = --package vsd --package vsctl --package vsplay
# The demo is most people's first build, so it does without incremental data and the line numbers of backtraces.
DEMO_BUILD = export CARGO_INCREMENTAL=0 CARGO_PROFILE_DEV_DEBUG=false
TEST = . .dev/env.sh && .dev/test.sh
BLACK_BOX = test --workspace --exclude vs-sim --test black-box --
# With the profile of the tests, the macros and the libraries in C are built once for both.
CLIPPY = clippy --workspace --all-targets --profile test
# It is a workspace of its own, so that nothing else builds candle.
VISION = --manifest-path vsd/vision/Cargo.toml
IN_ASSETS = cd vsd/gateway/src/assets && PATH="$(CURDIR)/tests/browser/node_modules/.bin:$$PATH"
IN_LAB_SITE = cd vsctl/lab/src/site && PATH="$(CURDIR)/tests/browser/node_modules/.bin:$$PATH"
BROWSER_TESTS = node --test --test-concurrency=2 --test-reporter=spec tests/browser/*.test.js

help:
	@sed -n '/^# *make/s/^# *//p' Makefile

need:
	@.dev/need.sh

need-lint:
	@.dev/need.sh lint

need-root:
	@[ "$$(id -u)" = 0 ] || { echo "this needs root: sudo -E make $(MAKECMDGOALS)" >&2; exit 1; }

need-tests: need
	@.dev/need.sh tests

# the three programs, from libraries that `make test` can use too
build: need
	@$(CARGO) build-programs

# the programs as tests run them, and the tests
test-build: need
	@$(CARGO) build --workspace --exclude vs-sim --profile test --bins --tests

# The name of a file may contain quotes and dollar signs, so neither make nor the shell may expand it.
override FILE := $(value FILE)
export FILE

# A mistyped FILE is refused before the build, which takes minutes.
demo:
	@[ -z "$$FILE" ] || [ -f "$$FILE" ] || { echo "$$FILE is not a file: correct FILE=, or leave it out for a generated clip" >&2; exit 2; }
	@$(DEMO_BUILD) && $(MAKE) --no-print-directory build
	@.dev/demo/run.sh "$$FILE"

PREFIX ?= /usr/local
SUDO = $(shell mkdir -p "$(PREFIX)/bin" 2>/dev/null; [ -w "$(PREFIX)/bin" ] || echo sudo)

release: need
	@$(RELEASE_CARGO) build --release $(PROGRAMS) --bins

deb: release
	@cargo deb --version >/dev/null 2>&1 || cargo install --locked cargo-deb
	@for package in vsd vsctl; do cargo deb --no-build --package $$package || exit 1; done

need-engine:
	@.dev/image.sh --check

image: need-engine release
	@.dev/image.sh

image-test: need-engine release
	@IMAGE=$$(.dev/image.sh) && export IMAGE && .dev/containers/home.sh

dist: $(if $(ENGINE),need-engine) deb
	@.dev/dist.sh

packages: need-root dist
	@.dev/packages.sh
	@.dev/containers/podman.sh

kubernetes: need-root test-build
	@. .dev/env.sh && .dev/kubernetes/run.sh

check-config:
	@.dev/check-config.sh

install: release
	$(SUDO) install -D -m 755 -t "$(PREFIX)/bin" "$${CARGO_TARGET_DIR:-target}"/release/{vsd,vsctl,vsplay}
	$(SUDO) install -D -m 644 -t "$(PREFIX)/share/man/man1" man/man1/*
	$(SUDO) install -D -m 644 -t "$(PREFIX)/share/man/man5" man/man5/*
	$(SUDO) install -D -m 644 -t "$(PREFIX)/share/bash-completion/completions" completions/bash/*
	$(SUDO) install -D -m 644 -t "$(PREFIX)/share/zsh/site-functions" completions/zsh/*
	$(SUDO) install -D -m 644 -t "$(PREFIX)/share/fish/vendor_completions.d" completions/fish/*
	$(SUDO) install -D -m 644 -t "$(PREFIX)/share/systemd/user" config/vsctl-watch@.service \
	  config/vsctl-{import,backup@}.{service,timer}

install-vision:
	@.dev/install-vision.sh "$(PREFIX)" "$(MODEL)"

ifeq ($(ALL),1)
test: need-tests
	@$(TEST) all $(ONLY)
else ifeq ($(filter-out 0,$(ALL)),)
test: need $(if $(ONLY),need-tests)
	@$(DEMO_BUILD) && $(TEST) demo $(ONLY)
else
test:
	@echo "ALL must be 1 or 0. To run all tests, type: make test ALL=1" >&2; exit 2
endif

check: need-tests lint
	@$(TEST) check

browsers: need-tests test-build
	@.dev/need.sh browsers
	@VS_BROWSERS=all $(BROWSER_TESTS)

lint: need-lint
	@$(IN_ASSETS) biome check --error-on-warnings
	@$(IN_ASSETS) tsc
	@$(IN_LAB_SITE) biome check --error-on-warnings
	@$(IN_LAB_SITE) tsc
	@.dev/lint-scripts.sh
	@cargo fmt --all --check
	@$(CARGO) $(CLIPPY) -- -D warnings
	@cargo fmt $(VISION) --check
	@cargo clippy $(VISION) --locked --target-dir "$${CARGO_TARGET_DIR:-target}/vision" -- -D warnings

fix: need-lint
	@$(IN_ASSETS) biome check --write
	@$(IN_LAB_SITE) biome check --write
	@cargo fmt --all && cargo fmt $(VISION)
	@$(CARGO) $(CLIPPY) --fix --allow-dirty --allow-staged
	@export VS_FIX=1 VS_TEST_JOBS=1; $(TEST) all vs-wire:: vsd-gateway::routes:: vs-drift::generated:: formats:: \
	  the_guide_lists_every_type

long: test-build
	@$(CARGO) $(BLACK_BOX) --ignored --nocapture --test-threads 1 --skip compatibility:: --skip one_history_after \
	  --skip disks::notifier_servers:: \
	  --skip events::brokers:: --skip search:: --skip footage::model:: --skip s3:: --skip operations::nginx:: --skip operations::prometheus:: \
	  --skip operations::caddy:: --skip operations::traces:: --skip browsing::gnome:: \
	  --skip live::encoders:: --skip library::import:: --skip apps::clients:: --skip operations::soak::
	@PATH=$$(.dev/servers.sh install ffmpeg)/bin:$$PATH && export PATH && \
	  $(CARGO) $(BLACK_BOX) --include-ignored tracks::checks:: tracks::captions::
	@$(CARGO) test --workspace --exclude vs-sim --lib -- --ignored --nocapture --test-threads 1 frames::large:: faults::seeds::
	@$(CARGO) sim

soak: test-build
	@VS_SOAK_MINUTES=$(or $(MINUTES),60) && export VS_SOAK_MINUTES && $(CARGO) $(BLACK_BOX) --ignored --nocapture operations::soak::

mixed: test-build
	@VS_PREVIOUS_PROGRAMS=$$(.dev/old-build.sh f437d877) && export VS_PREVIOUS_PROGRAMS && \
	  $(CARGO) $(BLACK_BOX) --ignored compatibility::

deployment: need-tests test-build
	@for package in nginx caddy prometheus otel-tui; do .dev/servers.sh install $$package || exit 1; done
	@$(CARGO) $(BLACK_BOX) --ignored operations::nginx:: operations::caddy:: operations::prometheus:: operations::traces::

notifiers: test-build
	@.dev/servers.sh install ntfy && .dev/servers.sh install aiosmtpd
	@$(CARGO) $(BLACK_BOX) --ignored disks::notifier_servers::

brokers: test-build
	@for package in rabbitmq-server python nginx tansu; do .dev/servers.sh install $$package || exit 1; done
	@$(CARGO) $(BLACK_BOX) --ignored --nocapture events::brokers::

opensearch: test-build
	@.dev/servers.sh install opensearch
	@$(CARGO) $(BLACK_BOX) --ignored --test-threads 1 search::opensearch::

s3: need-tests test-build
	@for package in minio-server seaweedfs garage rclone; do .dev/servers.sh install $$package || exit 1; done
	@for server in minio seaweedfs garage rclone_serve; do \
	  echo "against $$server" && export VS_S3_SERVER=$$server && $(CARGO) $(BLACK_BOX) --include-ignored s3:: || exit 1; \
	done

speech: test-build
	@command -v espeak-ng > /dev/null || { echo "espeak-ng is missing: apt-get install --no-remove espeak-ng"; exit 1; }
	@.dev/servers.sh install whisper.cpp && .dev/servers.sh install whisper-model
	@$(CARGO) $(BLACK_BOX) --ignored search::speech::

vision: test-build
	@VS_VISION_PREFIX=$$(realpath -m "$${CARGO_TARGET_DIR:-target}/vision/installed") && export VS_VISION_PREFIX && \
	  .dev/install-vision.sh "$$VS_VISION_PREFIX" "$(MODEL)" && $(CARGO) $(BLACK_BOX) --ignored --nocapture footage::model::

import: test-build
	@.dev/servers.sh install yt-dlp
	@command -v ip > /dev/null || { echo "ip is missing: apt-get install --no-remove iproute2"; exit 1; }
	@unshare --map-root-user --net sh -c 'ip link set lo up && $(CARGO) $(BLACK_BOX) --ignored library::import::'

apps: need-tests test-build
	@.dev/servers.sh install jellyfin-clients && .dev/servers.sh install mpv && .dev/need.sh gnome
	@$(CARGO) $(BLACK_BOX) --ignored apps::clients:: browsing::gnome::

encoders: test-build
	@.dev/need.sh encoders && .dev/servers.sh install ffmpeg
	@unshare --map-root-user --net bash -c 'ip link set lo up && $(CARGO) $(BLACK_BOX) --ignored live::encoders::'

model: need
	@$(CARGO) model -- --minutes $(or $(MINUTES),10)

sim: need
	@$(CARGO) sim --minutes $(or $(MINUTES),10)

mutants: need
	@.dev/mutants.sh sim --mutant all --seeds 0..3000

coverage: need
	@.dev/coverage.sh $(or $(SEEDS),0..200)

nightly: need
	@.dev/nightly.sh --minutes $(or $(MINUTES),60)

fuzz: need
	@.dev/fuzz.sh $(or $(MINUTES),5) $(PARSERS)

# Benchmarks run the programs that people use. Both commands name the same packages, or cargo would compile the
# libraries twice, with different features.
BENCHES = $(or $(BENCH),store cluster files redundancy gateway player live encoding growth)
# `headline` runs parts of these.
BUILT_BENCHES = $(BENCHES) $(if $(filter headline,$(BENCHES)),store cluster redundancy gateway growth)
bench: export VS_BENCH_AGAINST = $(abspath $(AGAINST))
# The hashes of this build use no SHA instructions, so it has a folder of its own.
ifdef NO_SHA
bench: export RUSTFLAGS += --cfg sha2_backend="soft"
bench: export CARGO_TARGET_DIR := $(abspath $(or $(CARGO_TARGET_DIR),target))/no-sha
endif
bench: need $(if $(filter files live encoding,$(BENCHES)),need-tests)
	@$(RELEASE_CARGO) build --release $(PROGRAMS) --package vs-bench --bins $(addprefix --bench ,$(BUILT_BENCHES))
	@for bench in $(BENCHES); do \
	  $(RELEASE_CARGO) bench $(PROGRAMS) --package vs-bench --bench $$bench -- $(if $(QUICK),--quick) $(PARTS) \
	    $(if $(JSON),--json "$(abspath $(basename $(JSON)))-$$bench$(suffix $(JSON))") || exit 1; \
	done

clean:
	@cargo clean
