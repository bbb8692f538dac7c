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
}

const kinds = {
  'damage': {
    text: 'Some stored data is damaged.',
    action: 'Run “vivim doctor --repair”.',
    screen: '/settings/status',
  },
  'disk-full': {
    text: 'Importing has stopped, because the disk is almost full.',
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
  'sessions-closed': {
    text: 'Some sessions may belong to a private project, so assistants cannot read them.',
    action: 'Run “vivim project questions”.',
    screen: '/import',
  },
  'download-closed': {
    text: '{subject} was imported from your downloads folder. Assistants cannot read it until you decide.',
    action: 'Run “vivim project questions”.',
    screen: '/import',
  },
} as const satisfies Record<string, ProblemKind>

export type ProblemKindName = keyof typeof kinds
export const problemKinds: Readonly<Record<ProblemKindName, ProblemKind>> = kinds

export interface UserProblem {
  readonly kind: ProblemKindName
  /** Tells problems of one kind apart. */
  readonly subject?: string | undefined
  /** An error code, which the window translates, or a short English sentence. */
  readonly cause?: string | undefined
}

export function describeProblem({ kind, subject = '', cause = '' }: UserProblem): string {
  const why = Object.hasOwn(catalogue, cause) ? catalogue[cause as ErrorCode].title : cause
  return `${problemKinds[kind].text.replace('{subject}', () => subject)} ${why}`.trim()
}
