import { testLiveReruns } from "../../../testing/runs/reruns.js";
import { build } from "./rerun-agent.js";

testLiveReruns(build);
