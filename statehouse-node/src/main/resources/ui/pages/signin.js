/** The sign-in form. */
import { ApiError, call } from "../api.js";
import { useAction } from "../components/action.js";
import { CodeBlock } from "../components/copy.js";
import { Layout } from "../components/layout.js";
import { printable } from "../json.js";
import { startSignIn } from "../oidc.js";
import { shell } from "../shell.js";
import { issuer, session, signIn, signInProblem } from "../token.js";
import { html, useState } from "../vendor/preact.js";

/** Whether the token would cross the network unencrypted. */
const isUnencrypted = () => location.protocol === "http:" && !/^(localhost|127\.|\[::1\])/.test(location.host);

function Provider() {
    const action = useAction();
    const problem = action.error ? `Sign-in failed: ${action.error.message}` : signInProblem.value;
    return html`<section class="card signin">
        <p>${session.value && session.value.expiresAt <= Date.now() ? "Your sign-in has expired. " : ""}Sign in at <b>${new URL(issuer).host}</b> to continue to this page.</p>
        ${problem && html`<p class="bad" role="alert">${printable(problem.replace(/\.$/, ""))}.</p>`}
        <button class="button first" disabled=${action.isBusy} onClick=${() => action.run(startSignIn)}>Sign in with SSO</button>
    </section>`;
}

export function SignIn() {
    const [text, setText] = useState("");
    const [problem, setProblem] = useState("");
    const submit = async (/** @type {Event} */ event) => {
        event.preventDefault();
        try {
            await call("caller", {}, undefined, text.trim());
            signIn(text);
        } catch (e) {
            const { message } = /** @type {Error} */ (e);
            const isRefused = e instanceof ApiError && e.kind === "UNAUTHENTICATED";
            setProblem(isRefused ? `${message}: the token is wrong, expired or revoked` : message);
        }
    };
    return html`<${Layout} title="Sign in" head=${html`<h1>Sign in</h1>`}>
        ${issuer && html`<${Provider} />`}
        <form class="card signin" onSubmit=${submit}>
            <p>${issuer ? "Or use an access token." : "This node requires an access token."} A reader token is enough to view the dashboard; deciding approvals requires an approver or operator token.</p>
            ${isUnencrypted() && html`<p class="banner" role="alert">This connection is not encrypted: others on the network can read the token. Use https, or a tunnel to this machine.</p>`}
            <label>Token <input type="password" autocomplete="off" autofocus=${!issuer} value=${text} placeholder="sh1.NAME.SECRET" onInput=${(/** @type {any} */ event) => setText(event.currentTarget.value)} /></label>
            ${problem && html`<p class="bad" role="alert">${problem}.</p>`}
            <button class=${issuer ? "button" : "button first"} disabled=${!text}>Sign in</button>
            <p class="soft">An admin can create one:</p><${CodeBlock} text=${shell("token create", ["viewer"], { grant: "reader:*", "expires-in": "30d" })} />
            <p class="faint">The token is kept until you close this tab, and is sent only to this node.</p>
        </form><//>`;
}
