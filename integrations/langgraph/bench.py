"""The entry point of `./scripts/bench langgraph`, `budget` and `fleet`. Each `bench_*.py` module describes its mode."""

import signal
import sys

import bench_budget
import bench_comparison
import bench_conversations
import bench_fleet
import bench_guarded
import bench_listing
import bench_profile
import bench_recovery
import bench_runs
import bench_servers
import bench_steps
import bench_windows

if __name__ == "__main__":
    # Unwinds the stack, which stops the servers.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    match sys.argv[1:]:
        case ["budget", *arguments]:
            bench_budget.main(arguments)
        case ["fleet", *arguments]:
            bench_fleet.main(arguments)
        case ["guarded", *arguments]:
            bench_guarded.main(arguments)
        case ["listing"]:
            bench_listing.main()
        case ["profile", *arguments]:
            bench_profile.main(arguments)
        case ["recovery", *arguments]:
            bench_recovery.main(arguments)
        case ["windows", *arguments]:
            bench_windows.main(arguments)
        case ["runs", *turns]:
            bench_runs.main([int(count) for count in turns])
        case ["serve", *names]:
            bench_servers.main(names)
        case ["steps", *steps]:
            bench_steps.main(*map(int, steps))
        case ["turns", *arguments]:
            bench_conversations.main(arguments)
        case [steps] if steps.isdecimal():
            bench_steps.main(int(steps))
        case arguments:
            bench_comparison.main(arguments)
