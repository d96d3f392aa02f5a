#!/usr/bin/env node
require("./index.js").run("statehousectl");
