const POLL_MS = 500;
const TIMEOUT_MS = 30_000;
const WAITING = "A colleague is reviewing this. The answer will appear here.";
const LOST = "The connection was lost. Please try again.";
const UNFINISHED = { paused: WAITING, parked: WAITING, queued: "Queued behind your earlier message." };
const FINISHED = { completed: "", superseded: "", failed: "We could not answer this.", cancelled: "Stopped." };

const $ = (selector) => document.querySelector(selector);
const newId = () => crypto.getRandomValues(new BigUint64Array(1))[0].toString(36);

const query = new URLSearchParams(location.search);
const customer = query.get("customer") ?? "ada";
const ticket = query.get("ticket") ?? newId();
const ratings = new Map();
const streams = new Map(); // by message id: the tokens so far, and the controller of the request
let turns = [];
let outgoing; // the message that the ticket does not show yet
let timer;
let refreshes = 0;

async function request(path, { method, body, signal = AbortSignal.timeout(TIMEOUT_MS) } = {}) {
  const headers = { "X-Customer": customer, "Content-Type": "application/json" };
  const response = await fetch(path, { method, headers, signal, body: JSON.stringify(body) });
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
  const stream = { tokens: "", controller: new AbortController() };
  const { signal } = stream.controller;
  streams.set(id, stream);
  outgoing = { id, question: text, answer: "", status: "running" };
  $("#text").value = $("#notice").textContent = "";
  $("#send").disabled = true; // until the ticket has this message, so that the next cannot overtake it
  showTurns();
  refresh();
  try {
    const response = await request(`tickets/${ticket}/messages/${id}`, { method: "PUT", body: { text }, signal });
    for await (const { token = "", notice } of jsonLines(response)) {
      stream.tokens += token;
      if (notice) $("#notice").textContent = notice;
      showTurns();
    }
  } catch {
    if (outgoing?.id === id) $("#notice").textContent = LOST;
  }
  await refresh();
  if (outgoing?.id !== id) return;
  $("#text").value ||= text;
  $("#send").disabled = false;
  showTurns();
}

async function stop() {
  $("#notice").textContent = "";
  await request(`tickets/${ticket}/stop`, { method: "POST" }).catch(() => ($("#notice").textContent = LOST));
  await refresh();
}

// Polls while a run is unfinished, because any worker may be the one that finishes it.
async function refresh() {
  const own = ++refreshes;
  try {
    const stored = await (await request(`tickets/${ticket}`)).json();
    showOrders(await (await request("orders")).json());
    $("#offline").hidden = true;
    if (own !== refreshes) return; // a later request has newer data
    turns = stored;
    if (turns.some(({ id }) => id === outgoing?.id)) {
      if ($("#text").value === outgoing.question) $("#text").value = "";
      if ($("#notice").textContent === LOST) $("#notice").textContent = "";
      $("#send").disabled = false;
      outgoing = undefined;
    }
    // A browser opens only six connections to a server. Queued messages must leave some for polling and Stop.
    for (const { id, status } of turns) if (status === "queued") streams.get(id)?.controller.abort();
    showTurns();
    $("#stop").disabled = turns.every(({ status }) => status in FINISHED);
    if ($("#stop").disabled && !$("#send").disabled) return;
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
    await request(`tickets/${ticket}/messages/${id}/feedback`, { method: "PUT", body: { helpful } });
    ratings.set(id, helpful);
    for (const one of button.parentElement.children) one.ariaPressed = one === button;
  };
  return button;
}

function showTurns() {
  const shown = outgoing && $("#send").disabled ? [...turns, outgoing] : turns;
  const rows = shown.flatMap(({ id, question, answer, status }) => [
    element("p", "question", question),
    element("p", "answer", status === "completed" ? answer : streams.get(id)?.tokens || answer),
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
$("#stop").onclick = stop;
$("form").onsubmit = (event) => {
  event.preventDefault();
  send($("#text").value);
};
refresh();
