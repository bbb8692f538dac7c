/** Everything that can need the user's attention, most urgent first. The window's texts are in its `problems.json`. */
import { catalogue, type ErrorCode } from './errors.ts'

interface ProblemKind {
  /** In English. `{subject}` stands for the folder, computer or other thing that it is about. */
  readonly text: string
  /** The one action, as a terminal says it. */
  readonly action: string
  /** The screen where the window offers that action. */
  readonly screen: string
  /** Set if new conversations are not being kept, which agents are told. */
  readonly losesHistory?: true
  /** Nothing has failed yet. It is listed once there is something to lose. */
  readonly isPrecaution?: true
  /** It is about the whole node, so hosted users do not see it. */
  readonly isOfNode?: true
  /** The tray's short label. `losesHistory` implies `import`. */
  readonly tray?: 'backup' | 'damage' | 'import' | 'phrase' | 'sync'
}

const kinds = {
  'damage': {
    text: 'Some stored data is damaged.',
    action: 'Run “vivim doctor --repair”.',
    screen: '/settings/status',
    tray: 'damage',
  },
  'device-revoked': {
    text: 'This computer was revoked. Your friends and your other computers refuse what you write here.',
    action: 'Pair it again with “vivim device add-node LINK”, or stop the node and run “vivim account recover”.',
    screen: '/settings/devices',
  },
  'changes-waiting': {
    text: 'The revoked device “{subject}” made changes that have no effect yet.',
    action: 'Run “vivim device changes”, and keep or discard them.',
    screen: '/settings/devices',
    tray: 'sync',
  },
  'needs-update': {
    text: 'Your computer “{subject}” runs a VIVIM before 0.10.0. Its assistants may read private conversations, and it may bring deleted ones back.',
    action: 'Update VIVIM on it.',
    screen: '/settings/devices',
  },
  'private-search-ignored': {
    text: 'Your computer “{subject}” runs a VIVIM before 0.11.0, which ignores “Keep such chats private”. Its assistants may read new chats that match.',
    action: 'Update VIVIM on it.',
    screen: '/settings/devices',
  },
  'device-forked': {
    text: 'This computer is read-only, because its key was used in two places, as by a copy of its data folder.',
    action: 'Pair it again with “vivim device add-node LINK”, or stop the node and run “vivim account recover”.',
    screen: '/settings/devices',
  },
  'key-reused': {
    text: 'This computer needs a new key, because its data folder was rolled back or copied. Until then, messages may not arrive.',
    action: 'Stop the node and run “vivim account recover”.',
    screen: '/settings/devices',
  },
  'copy-running': {
    text: 'A copy of this data folder is running on another computer. Each of the two gets only some of your messages.',
    action:
      'Stop one of them, or make them two computers: run “vivim pair” on one, and “vivim device add-node LINK” on the other.',
    screen: '/settings/devices',
    tray: 'sync',
  },
  'rolled-back': {
    text: 'This data folder was rolled back or copied, and lacks changes since {subject}. Your friends return what they have, but later blocks and Private marks may be lost.',
    action: 'Check your blocks, private conversations and tokens. This notice ends after two weeks.',
    screen: '/settings/status',
  },
  'keys-missing': {
    text: 'The keys of an account on this node are not in the keychain.',
    action: 'Its owner can sign in with the recovery phrase, or run “vivim account recover”.',
    screen: '/settings/status',
    isOfNode: true,
  },
  'merge-failed': {
    text: 'The previous library in {subject} was not merged, so its Private rules may not apply here.',
    action: 'Restart VIVIM to try again, or move that folder away to give up.',
    screen: '/settings/status',
    isOfNode: true,
  },
  'disk-full': {
    text: 'Importing from {subject} has stopped, because the disk is almost full.',
    action: 'Free up space: imports leave 1 GiB free.',
    screen: '/settings/storage',
    losesHistory: true,
  },
  'import-stopped': {
    text: 'Importing from {subject} has stopped.',
    action: 'Run “vivim watch” to see which files failed.',
    screen: '/import',
    losesHistory: true,
  },
  'folder-unreadable': {
    text: 'The watched folder {subject} cannot be read.',
    action: 'Make it readable, or remove it with “vivim watch remove FOLDER”.',
    screen: '/import',
    losesHistory: true,
  },
  'profile-public': {
    text: 'Your name, bio and picture are public at {subject}, and anyone can follow you from the Fediverse.',
    action: 'Confirm or change that with “vivim tunnel level LEVEL”: devices, links or profile.',
    screen: '/settings/network',
  },
  'links-restored': {
    text: 'The backup brought back the link to “{subject}”. It stays closed, because you may have revoked it since.',
    action: 'Run “vivim share restored”. Revoke the links that must stay closed, and open the others with --keep.',
    screen: '/shares',
  },
  'posts-restored': {
    text: 'The backup brought back posts, messages or a profile that you may have revoked or corrected since. They get no new readers until you confirm them.',
    action: 'Run “vivim share restored”. Revoke or correct what must not return, and confirm the rest with --keep.',
    screen: '/shares',
  },
  'device-unconfirmed': {
    text: 'The backup brought back the device “{subject}”. This computer refuses it, because you may have revoked it since.',
    action: 'Pair it again, or run “vivim device revoke DEVICE” or “vivim device confirm DEVICE”.',
    screen: '/settings/devices',
  },
  'share-held': {
    text: 'Two computers changed your share “{subject}”, and what one of them hid could not be applied yet. Nothing of it is sent.',
    action: 'Let both computers sync, or revoke the share and share the conversation again.',
    screen: '/shares',
  },
  'share-merged': {
    text: 'Two computers changed your share “{subject}” at once. Readers got only what both versions had, so some text is missing.',
    action: 'Run “vivim share update ID” to send a correction or new messages again, and add a missing part with --add.',
    screen: '/shares',
  },
  'share-copy-ended': {
    text: 'Your share “{subject}” lost the text that you had saved from someone’s post, because that post was changed or withdrawn.',
    action: 'Read what is left in “vivim share list”. If the post is still there, delete your copy and save the post again.',
    screen: '/shares',
  },
  'share-private': {
    text: 'Your share “{subject}” was not sent, because its conversation is private now.',
    action: 'Find its ID with “vivim share list”, and run “vivim share revoke ID”. To send it, lift Private.',
    screen: '/shares',
  },
  'share-deleted': {
    text: 'Your share “{subject}” was not sent, because you deleted its conversation.',
    action: 'Find its ID with “vivim share list”, and run “vivim share revoke ID”. To send it, run “vivim share edit ID”.',
    screen: '/shares',
  },
  'share-hidden-word': {
    text: 'Your share “{subject}” was not sent, because it shows one of your hidden words.',
    action: 'Find its ID with “vivim share list”, and run “vivim share edit ID --redact WORD”.',
    screen: '/shares',
  },
  'share-unchecked': {
    text: 'Your share “{subject}” was not sent, because its text could not be checked on this computer.',
    action: 'Let your computers sync, or revoke the share.',
    screen: '/shares',
  },
  'updates-private': {
    text: 'Your share “{subject}” is no longer updated automatically, because its conversation is private now.',
    action: 'Its readers keep what was sent. To end this notice, run “vivim share follow ID --stop”.',
    screen: '/shares',
  },
  'share-other-branch': {
    text: 'A document in your share “{subject}” holds text from another branch of the chat.',
    action:
      'Find its ID with “vivim share list”. Then run “vivim share update ID --replace”, or revoke the share. Its readers can keep what they have read.',
    screen: '/shares',
  },
  'sessions-closed': {
    text: 'Some sessions may belong to a private project, so assistants cannot read them.',
    action: 'Run “vivim project questions”.',
    screen: '/import',
  },
  'copies-closed': {
    text: 'A conversation that you deleted has a copy, which assistants cannot read until you decide.',
    action: 'Run “vivim project questions”, or delete the copy.',
    screen: '/import',
  },
  'download-closed': {
    text: '{subject} was imported from your downloads folder. Assistants cannot read it until you decide.',
    action: 'Run “vivim project questions”.',
    screen: '/import',
  },
  'site-stopped': {
    text: 'Saving from {subject} has stopped.',
    action: 'Open a chat there, and click the VIVIM icon.',
    screen: '/import',
    tray: 'import',
  },
  'data-folder-in-snap': {
    text: 'The data folder belongs to the snap “{subject}”. Updating or removing that snap can delete your library.',
    action: 'Stop VIVIM, and move the data folder out, as the guide’s page on installing describes.',
    screen: '/settings/storage',
    isOfNode: true,
  },
  'data-folder-synced': {
    text: 'The data folder is inside {subject}. Syncing a database that is in use can damage it.',
    action: 'Stop VIVIM, and move the data folder out. Backups are safe to sync.',
    screen: '/settings/storage',
    isOfNode: true,
  },
  'server-volumes': {
    text: 'This server keeps its data in container volumes, which a NAS can delete together with the app and its backups.',
    action: 'Move them to a folder on the NAS, as the guide’s page “A home server” describes.',
    screen: '/settings/status',
    isOfNode: true,
  },
  'backup-failed': {
    text: 'The backup into {subject} failed.',
    action: 'When that is fixed, run “vivim backups now”.',
    screen: '/settings/backup',
    isOfNode: true,
    tray: 'backup',
  },
  'backup-old': {
    text: 'There is no recent backup in {subject}. Backups are made only while VIVIM runs.',
    action: 'Run “vivim backups now”.',
    screen: '/settings/backup',
    isOfNode: true,
    tray: 'backup',
  },
  'clock-differs': {
    text: 'The clocks of this computer and another of your devices differ, so changes cannot sync.',
    action: 'Turn on automatic date and time on both.',
    screen: '/settings/status',
  },
  'clock-was-ahead': {
    text: 'The latest change is dated in the future: the clock was fast then, or is slow now.',
    action: 'Turn on automatic date and time, and run “vivim doctor --redate”.',
    screen: '/settings/status',
  },
  'clock-ahead': {
    text: 'This computer’s clock is ahead of your contacts’, so messages may wait.',
    action: 'Turn on automatic date and time.',
    screen: '/settings/status',
  },
  'clock-behind': {
    text: 'This computer’s clock is behind your contacts’, so messages may wait.',
    action: 'Turn on automatic date and time.',
    screen: '/settings/status',
  },
  'members-unconfirmed': {
    text: 'Nothing is sent to “{subject}” until its members are confirmed.',
    action: 'Run “vivim delivery” to see who has not answered.',
    screen: '/settings/status',
  },
  'mail-awaited': {
    text: 'Messages from {subject} could not be opened, as happens after a restore. VIVIM has asked for them again.',
    action: 'They arrive once the sender has opened VIVIM.',
    screen: '/settings/status',
  },
  'server-unauthorized': {
    text: 'Friends refuse your home server “{subject}”, because the computer that added it is revoked.',
    action: 'Run “vivim device authorize-server NAME” on your computer.',
    screen: '/settings/devices',
  },
  'server-problem': {
    text: 'Your home server “{subject}” reports a problem.',
    action: 'Run “vivim device servers”.',
    screen: '/settings/devices',
  },
  'home-replaced': {
    text: 'Another computer stands in for “{subject}”, your preferred home. Until that takes over again, its links do not open and its phones may get nothing.',
    action: 'Start VIVIM on it, and wait. To hurry, run “vivim home set” there; if it is gone, “vivim home forget --prefer”.',
    screen: '/settings/network',
    tray: 'sync',
  },
  'not-synced': {
    text: 'Your computer “{subject}” has not synced for over two weeks.',
    action: 'Open VIVIM there. If it is gone, revoke it: “vivim device list” shows its id.',
    screen: '/settings/devices',
    tray: 'sync',
  },
  'address-gone': {
    text: '“{subject}” was paired at an address that this computer no longer has. It gets no updates, and may not connect.',
    action: 'Give this computer its earlier address in your router. Or pair the device again, and revoke its old entry.',
    screen: '/settings/devices',
  },
  'notifications-failed': {
    text: 'The system did not show a notification.',
    action: 'Allow VIVIM’s notifications in the system’s settings. On a Mac, only the installed app can show them.',
    screen: '/settings/notifications',
    isOfNode: true,
  },
  'no-backup': {
    text: 'Automatic backups are off, and VIVIM may hold the only copy of your conversations.',
    action: 'Run “vivim backups set FOLDER”, or decline with “vivim backups off”.',
    screen: '/protect',
    isOfNode: true,
    isPrecaution: true,
    tray: 'backup',
  },
  'phrase-unconfirmed': {
    text: 'Your recovery phrase is not saved. If the keychain is lost, nothing else opens your library or its backups.',
    action: 'Run “vivim account sheet FILE”.',
    screen: '/protect',
    isPrecaution: true,
    tray: 'phrase',
  },
  'link-refused': {
    text: 'A share link of {subject} is not saved yet, because the site refused VIVIM’s request.',
    action: 'Open it from the Import page in your computer’s browser, and click the VIVIM icon.',
    screen: '/import',
    isPrecaution: true,
  },
  'new-release': {
    text: 'VIVIM {subject} is available.',
    action: 'Run “vivim update”.',
    screen: '/settings/status',
    isOfNode: true,
    isPrecaution: true,
  },
  'old-build': {
    text: 'This VIVIM is over six months old, and may lack security fixes.',
    action: 'Run “vivim update”.',
    screen: '/settings/status',
    isOfNode: true,
    isPrecaution: true,
  },
} as const satisfies Record<string, ProblemKind>

export type ProblemKindName = keyof typeof kinds
export const problemKinds: Readonly<Record<ProblemKindName, ProblemKind>> = kinds
/** Undefined for a kind of a later release. */
export const problemKindOf = (name: string): ProblemKind | undefined =>
  Object.hasOwn(kinds, name) ? problemKinds[name as ProblemKindName] : undefined

/** The causes that no error code states. */
const causes = new Map([
  ['folder-missing', 'The folder is not there. Is its disk connected?'],
  ['signed-out', 'You are signed out there.'],
  ['challenge', 'The site asked for a browser check or a pause.'],
  ['changed', 'The site has changed. Update VIVIM and its extension.'],
  ['site-failed', 'The site did not send your chats.'],
])

export interface UserProblem {
  readonly kind: ProblemKindName
  /** Tells problems of one kind apart. */
  readonly subject?: string | undefined
  /** An error code or one of `causes`, which the window translates, or a short English sentence. */
  readonly cause?: string | undefined
}

export function describeProblem({ kind, subject = '', cause = '' }: UserProblem): string {
  const why = Object.hasOwn(catalogue, cause) ? catalogue[cause as ErrorCode].title : (causes.get(cause) ?? cause)
  return `${problemKinds[kind].text.replace('{subject}', () => subject)} ${why}`.trim()
}
