const POLL_MS = 1000;
const TIMEOUT_MS = 30_000;
const WAITING = "A colleague is reviewing this. The answer will appear here.";
const UNFINISHED = { paused: WAITING, parked: WAITING };
const FINISHED = { completed: "", superseded: "", failed: "We could not answer this.", cancelled: "This request was cancelled." };

const $ = (selector) => document.querySelector(selector);
const newId = () => crypto.getRandomValues(new BigUint64Array(1))[0].toString(36);

const query = new URLSearchParams(location.search);
const customer = query.get("customer") ?? "ada";
const ticket = query.get("ticket") ?? newId();
const ratings = new Map();
let turns = [];
let outgoing; // the message that the ticket does not show yet
let timer;

async function request(path, body) {
  const headers = { "X-Customer": customer, "Content-Type": "application/json" };
  const options = body ? { method: "PUT", body: JSON.stringify(body) } : { signal: AbortSignal.timeout(TIMEOUT_MS) };
  const response = await fetch(path, { headers, ...options });
  if (!response.ok) throw new Error(`${path}: HTTP ${response.status}`);
  return response;
}

async function* jsonLines(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const lines = (rest + part.value).split("\n");
    rest = lines.pop();
    yield* lines.map((line) => JSON.parse(line));
  }
}

async function send(text) {
  // A message that is sent again keeps its id, in case the first attempt did arrive.
  const id = outgoing?.question === text ? outgoing.id : newId();
  outgoing = { id, question: text, answer: "", status: "running" };
  $("#text").value = $("#notice").textContent = "";
  $("#send").disabled = true;
  showTurns([...turns, outgoing]);
  try {
    for await (const { token = "", notice = "" } of jsonLines(await request(`tickets/${ticket}/messages/${id}`, { text }))) {
      outgoing.answer += token;
      $("#notice").textContent = notice;
      showTurns([...turns, outgoing]);
    }
  } catch {
    $("#notice").textContent = "The connection was lost.";
  }
  $("#send").disabled = false;
  await refresh();
  if (outgoing?.id === id) $("#text").value ||= text;
}

// Polls while a run is unfinished, because any worker may be the one that finishes it.
async function refresh() {
  try {
    const stored = await (await request(`tickets/${ticket}`)).json();
    showOrders(await (await request("orders")).json());
    $("#offline").hidden = true;
    if ($("#send").disabled) return; // an answer is streaming
    if (stored.some(({ id }) => id === outgoing?.id)) {
      if ($("#text").value === outgoing.question) $("#text").value = "";
      outgoing = undefined;
    }
    if (stored.at(-1)?.status === "completed" && JSON.stringify(stored) !== JSON.stringify(turns)) $("#notice").textContent = "";
    turns = stored;
    showTurns(turns);
    if (turns.every(({ status }) => status in FINISHED)) return;
  } catch {
    $("#offline").hidden = false;
  }
  clearTimeout(timer);
  timer = setTimeout(refresh, POLL_MS);
}

function element(tag, className, ...children) {
  const created = Object.assign(document.createElement(tag), { className });
  created.append(...children);
  return created;
}

function feedbackButton(id, helpful) {
  const button = element("button", "", helpful ? "Helpful" : "Not helpful");
  button.ariaPressed = ratings.get(id) === helpful;
  button.onclick = async () => {
    await request(`tickets/${ticket}/messages/${id}/feedback`, { helpful });
    ratings.set(id, helpful);
    for (const one of button.parentElement.children) one.ariaPressed = one === button;
  };
  return button;
}

function showTurns(shown) {
  const rows = shown.flatMap(({ id, question, answer, status }) => [
    element("p", "question", question),
    element("p", "answer", answer),
    status === "completed"
      ? element("p", "feedback", feedbackButton(id, true), feedbackButton(id, false))
      : element("p", "status", FINISHED[status] ?? UNFINISHED[status] ?? "Working on it…"),
  ]);
  // An unchanged ticket keeps the reader's scroll position and selection.
  if (rows.map((row) => row.outerHTML).join("") === $("#turns").innerHTML) return;
  $("#turns").replaceChildren(...rows);
  $("#turns").scrollTop = $("#turns").scrollHeight;
}

function showOrders(orders) {
  const cards = orders.map(({ id, item, price, payments }) => {
    const paid = payments.map((amount) => element("p", "payment", `The bank paid $${amount}`));
    return element("div", "order", item, element("p", "detail", `${id} · $${price}`), ...paid);
  });
  $("#orders").replaceChildren(...cards);
}

history.replaceState(null, "", `?${new URLSearchParams({ customer, ticket })}`);
$("#customer").value = customer;
$("#customer").onchange = $("#new-ticket").onclick = () => location.assign(`?customer=${$("#customer").value}`);
$("form").onsubmit = (event) => {
  event.preventDefault();
  send($("#text").value);
};
refresh();
