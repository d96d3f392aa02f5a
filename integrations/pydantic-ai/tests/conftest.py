pytest_plugins = ["adapters", "providers", "run_contract"]
