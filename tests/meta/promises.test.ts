/** Keeps a test of each promise in the suites that CI runs. A test is named as "file: part of its name". */
import { globSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { suiteOf } from '../kit/suites.ts'

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')

/** By the name in bold of each defence in the threat model. */
const defences = {
  'Stolen disk or backup': [
    'tests/security/planted-words: appear unencrypted in no file on disk',
    'tests/security/imported-words: export unencrypted',
    'node-core/account/backup/backup: is malformed or belongs to another account',
  ],
  'Altered store': [
    'node-core/log/verify: when two events were swapped',
    'tests/security/damage: is read only by the owner until it is repaired',
  ],
  'Another local program or website': ['tests/security/built-node: answers 421 to a foreign Host header'],
  'Stolen sign-in link': [
    'tests/e2e/cli: accepts a sign-in link once',
    'node-core/account/sign-ins/sign-ins: are rejected after five minutes',
  ],
  'Stolen access token': [
    'node-core/account/sign-ins/sign-ins: are accepted until their expiry time',
    'node-core/account/sign-ins/sign-ins: or signed with the wrong key',
  ],
  'A stolen upload token': [
    'tests/security/uploads: are only the upload',
    'tests/security/uploads: leaves that conversation as it is',
    'tests/security/uploads: gets the same answer whether the conversation is unknown, known or deleted',
    'tests/security/uploads: is closed to assistants until its token is allowed',
    'tests/security/uploads: join no project',
  ],
  'Hostile export file': ['tests/security/evil-archives: fails with the matching error code and stores nothing'],
  'Hostile content': [
    'tests/security/script-in-content: runs no script injected into an export’s fields',
    'tests/security/results: lets no kind of result reach the network or the app',
  ],
  "An assistant's provider": [
    'tests/social/assistants/assistant-tools: are removed where a page or a shortened result would cut them in two',
    'tests/social/assistants/assistant-tools: fail the call if they cannot be checked',
    'tests/social/assistants/brief: holds no credential from a title',
    'tests/social/assistants/summary: gets no password in an outcome that only another turn labels',
    'tests/social/assistants/summary: the same answer for a right and a wrong guess at a credential in a line',
    'tests/social/assistants/brief: obeys the assistant’s limits and Private',
    'tests/social/assistants/assistant-tools: is not shared, even with everything included',
    'node-core/library/search/secrets: gives an assistant the same answer for a right and a wrong guess at a credential',
    'node-core/library/redaction/bare-secrets: is removed where the conversation repeats it',
    'tests/social/library/meaning: gives the model no credential',
    'tests/security/edited-passages: gives the edited passage in',
    'tests/social/library/search: gives an assistant the same answer for a right and a wrong guess at a credential in a post',
  ],
  'An assistant or token, and Private': [
    'tests/security/merge: commits the Private rules before any content',
    'tests/security/private: is absent from every method that lists something',
    'tests/security/private: is not found by any of its ids',
    'tests/security/private: is absent from every MCP tool',
    'tests/security/closed-copies: closes its branch to assistants',
    'tests/security/private-work: becomes private when it grows by a /cd, and stays so after a restart',
    'tests/security/private-work: is private if it continues a conversation that became private',
    'tests/security/private-unknown: is closed to assistants while any project is private',
    'tests/security/private-unknown: is closed to assistants until the user opens it',
    'tests/security/private: gives a token nothing private',
    'tests/social/library/meaning: as if closed conversations did not exist',
    'tests/security/scope: is refused if it does not declare what it reads',
    'tests/security/scope: is told the same whether or not a web chat',
    'node-core/bin/commands/library/projects: lifts Private only after a yes in a terminal',
  ],
  "A stranger's Claude or ChatGPT": [
    'tests/security/connectors: exist only while the owner has turned them on',
    'tests/security/connectors: cannot be turned on by a hosted user',
    'tests/security/connectors: waits only for ten minutes',
    'tests/security/connectors: gets nothing when the owner approves their own number',
    'tests/security/connectors: shows a claimed name as one short line',
    'tests/dom/connect: shows an app’s name as text',
  ],
  'A forged or stolen OAuth code or token': [
    'tests/security/connectors: is refused with a wrong code, verifier, client, redirect or resource',
    'tests/security/connectors: ends its grant when it is used again',
    'tests/security/connectors: is refused without a redirect if it has a wrong parameter',
    'tests/security/connectors: cannot register a redirect that runs script',
    'tests/security/connectors: works only at the MCP address for which it was issued',
    'tests/security/connectors: works until its successor is used',
    'tests/security/connectors: ends when the phone that approved it is revoked',
    'tests/security/connectors: saves and drafts, and is refused after revocation',
  ],
  'A flood of OAuth requests': [
    'tests/security/connectors: a flood neither grows the log nor ends the owner’s ten minutes',
    'node-core/assistants/connectors/requests: keeps the owner’s request when strangers send more',
    'tests/security/connectors: is fetched only from a public HTTPS address',
    'tests/security/connectors: is refused if it is too large, never ends',
  ],
  'A project’s team': [
    'tests/dom/project: does not share a session that grew after its preview',
    'tests/social/circles/team: has no hash for someone who gets it outside the circle',
    'tests/social/circles/team: is not imitated by a direct post with the same hash',
    'tests/social/circles/team: widens no limited assistant',
  ],
  'A folder named by a transcript': [
    'tests/social/library/projects: never looks at the disk for an upload',
    'node-core/library/projects/git-files: gives up on a mount that hangs',
    'node-core/library/projects/remotes: keeps nothing of a password',
  ],
  'A stranger pairing': [
    'tests/security/pairing: no access before confirmation',
    'node-core/account/devices/pairings: after too many wrong guesses',
  ],
  'A leaked link for a computer': ['tests/network/mail/mail-pairing: gives an unapproved holder of the link no data'],
  'A leaked Compose file of a home server': [
    'node-core/account/devices/pairings: stays with the first key',
    'node-core/account/devices/pairings: lasts a day',
  ],
  'A device that misuses a home server': [
    'tests/security/home-server: only for a device that may add devices',
    'tests/security/home-server: that another device has altered',
    'tests/security/home-server: to no server that is already running',
    'node-core/account/devices/pairings: only to the approved device',
    'tests/security/own-computers: that another device has written',
  ],
  'A household member, a phone or a used code': [
    'tests/social/devices/household: to a phone, a token and a household member',
    'tests/social/devices/household: is refused to a computer once that is revoked',
    'tests/social/devices/household: gives nothing once it is',
    'tests/social/devices/household: gives no circle that was not chosen',
  ],
  'A stolen computer': [
    'tests/network/computers/revoked-changes: erases nothing before it is kept',
    'tests/network/computers/revoked-changes: gets no access for a device that it added',
    'tests/network/computers/two-computers: gives a revoked computer no key to any later mail',
    'tests/network/computers/revoked-computer: refuses a later message that is dated before the revocation',
  ],
  'Lost device': [
    'tests/security/pairing: refuses its sign-in once the device is revoked',
    'tests/security/restored: is refused and listed after a restore',
    'node-core/log/authority: is ignored when a device revokes itself',
    'tests/security/phone-at-rest: holds no plaintext',
  ],
  'Copied device key': ['node-core/account/sign-ins/sign-ins: for a device that signed conflicting events'],
  'A data folder that was rolled back or copied': [
    'tests/network/computers/copied-folder: sends no post to a member whom it had removed',
    'tests/network/computers/copied-folder: changes nothing when a friend returns marks',
  ],
  'Eavesdropper on your network': ['tests/e2e/local-network: serves only the certificate and installation instructions'],
  'An address named by a stranger': [
    'tests/security/outgoing-requests: even if the DNS answer then turns private',
    'tests/security/outgoing-requests: when a redirect points to a private address',
  ],
  'The same, behind a VPN or a proxy': [
    'tests/security/hidden-addresses: asks for the address that the guard checked',
    'tests/security/hidden-addresses: refuses a literal address, plain HTTP and another port',
    'tests/security/hidden-addresses: trusts only the bundled roots',
  ],
  'Forged or replayed activity': ['tests/security/envelopes: rejects duplicates as replays'],
  'A member who alters what it passes on': ['tests/social/delivery/catch-up-input: refuses an altered post'],
  'An outdated list that names a removed member': [
    'tests/social/sharing/restored-audience: does not send a new circle post to a removed member',
    'tests/social/delivery/catch-up-holds: when the first comes from a removed member',
    'tests/social/delivery/send-gate: holds an anonymous post',
    'tests/social/delivery/catch-up-chats: to nobody whom only the backup lists',
  ],
  'A false or repeated summary': [
    'tests/social/delivery/catch-up-input: repeated summary by name',
    'tests/social/delivery/catch-up-input: stops uploading at a contact’s daily limit',
  ],
  'Replayed 0-RTT request': ['tests/network/web/http3: answers 425 to a POST sent the same way'],
  'Altered post sent to an edge': ['tests/network/web/edge: answers 502 when the tunnel alters a post’s text'],
  'Forged mail from a phone': [
    'tests/security/delta-chat: refuses a forged, replayed or passed-on mail',
    'tests/security/delta-chat: gives a share only to the address that asked first',
    'tests/security/delta-chat: without growing the log or answering',
    'tests/security/delta-chat: changes no address for an announcement that is forged',
    'tests/security/delta-chat: lets no second key take a friend’s place',
  ],
  'A stolen phone with Delta Chat': [
    'tests/network/delta-chat/delta-chat-own-phone: takes nothing from a phone before its approval',
    'tests/network/delta-chat/delta-chat-own-phone: answers private ones only',
  ],
  'A hostile link host': [
    'tests/social/links/hosted-links: gives its host neither the text nor the key',
    'tests/social/links/hosted-links: stores no key before it has the token and the lifetime',
    'tests/social/links/hosted-links: is not contacted at a loopback address by default',
    'tests/social/links/hosted-links: awaits the deletion while the host only claims it',
  ],
  'A guest with a link': [
    'tests/social/links/hosted-links: cannot pass for the author by name, signature, copy or quotation',
    'tests/social/links/hosted-links: shares no thread with the share’s other readers',
    'tests/social/links/hosted-links: is not read by a token',
  ],
}

/** By their words in README.md or the threat model. */
const statements = {
  "No other person's post or reply": ['tests/network/delta-chat/delta-chat-audience: from learning of each other'],
  'never need to be online together': ['tests/network/mail/mail: though they never run together'],
  'erases a conversation on all your computers': ['tests/security/every-copy: leaves no word anywhere once it is deleted'],
  'closes a conversation and its copies': ['tests/security/every-copy: gives a token no word once it is private'],
  "closes a share's link": ['tests/social/sharing/closing: revokes, lists and exports while'],
  'npm run demo': ['tests/social/node/demo: starts two connected nodes'],
  'Your friend reads it at once': ['tests/network/delivery/invite-browsers: invites someone new to an imported conversation'],
  'with secrets redacted': [
    'tests/e2e/share-commands: redacts private words and a secret',
    'tests/security/only-removes: reveals no word by any order',
    'tests/security/leaving: is withheld with a problem',
  ],
  'From a terminal': ['tests/network/delivery/readme-commands: delivers the share of the README’s commands'],
  'Networking is off until you turn it on': ['tests/network/peers/relay: opens no connection when networking is off'],
  'They exchange everything else by mail': [
    'tests/network/computers/two-computer-homes: across switches',
    'tests/network/computers/two-computers: after each of four switches',
  ],
  'tested against snac2 and Fedify': [
    'tests/network/fediverse/snac: exchanges follows',
    'tests/network/fediverse/fedify: Fedify verifies a signed VIVIM activity',
  ],
  'keeps the recovery phrase until you confirm it': ['tests/security/first-run: refuses to show the recovery phrase again'],
  'it gets only its own account': ['node-core/account/backup/backup: contains only the signed-in account'],
  'Private content is padded': ['tests/security/padding: pads the encrypted messages'],
  'hold no content, handles, DIDs or client addresses': ['tests/e2e/private-journey: logs no content'],
  "It never gets the device's signing key": ['node-core/app/workers/import-keys: but not the device’s signing key'],
  'Locked windows hold no session': ['node-core/bin/desktop/window-lock: ends the API session before confirming'],
  'without personal text': ['main/node/scrub: removes user text from a crash report'],
  'Fuses disable run-as-node': ['tests/security/electron-checklist: the Electron fuses disable'],
  'Update checks are opt-in and anonymous': ['tests/security/updates: sends the update server no cookie'],
  'An update must be newer, and signed': ['node-core/util/releases/release: is refused when it is unsigned'],
}

function runsInCi(test: string): boolean {
  const [name, title = ''] = test.split(': ')
  const [file = `${name}.test.ts`] = globSync(`${name}.*test.ts`).map((path) => path.replaceAll('\\', '/'))
  const body = read(file)
    .split(/^\s*it[.(]/m)
    .slice(1)
    .find((text) => text.includes(title))
  return ['quick', 'full'].includes(suiteOf(file)) && body !== undefined && !body.includes('runs in the soak suite')
}

it('lists every defence of the threat model, and only statements that the documents make', () => {
  const list =
    read('docs/reference/threat-model.md')
      .split(/^## /m)
      .find((section) => section.startsWith('Defences')) ?? ''
  const threats = [...list.matchAll(/^- (?:\*\*(.+?)\.\*\*)?/gm)].map(([, threat]) => threat)
  expect(Object.keys(defences)).toEqual(threats)
  const text = (read('README.md') + read('docs/reference/threat-model.md')).replaceAll(/\s+/g, ' ')
  expect(Object.keys(statements).filter((words) => !text.includes(words))).toEqual([])
})

it('runs the tests of every listed promise in the suites of `.ci/run`', () => {
  expect(
    Object.values({ ...defences, ...statements })
      .flat()
      .filter((test) => !runsInCi(test)),
  ).toEqual([])
})
