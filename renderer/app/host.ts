/** Abstracts the environment that runs the UI: the desktop window or a browser. */
import { z } from 'zod'
import {
  type ShellEvent,
  type ShellInput,
  type ShellOutput,
  shellAnswer,
  shellEvent,
  shellMethods,
} from '../../node-core/contract/desktop/shell.ts'
import type { ShellMethodName } from '../../node-core/contract/desktop/shell-names.ts'
import { errorOf, VivimError } from '../../node-core/contract/errors.ts'
import type { ImportId } from '../../node-core/contract/ids.ts'
import type { TokenProvider } from '../client.ts'
import { browserPreferences, type PreferenceStore } from './preferences.ts'

export interface Host {
  /** Set on desktop, where the main process authenticates requests and the renderer has no session. */
  readonly access: TokenProvider | undefined
  readonly preferences: PreferenceStore
  /** Whether the user has the `vivim` CLI. The desktop app does not include it. */
  readonly commandLine: boolean
  /** Whether the host supports a method. The UI checks this instead of the platform. */
  offers(name: ShellMethodName): boolean
  /** @throws `VivimError` from the host; `not-found` if the method is unsupported */
  call<N extends ShellMethodName>(name: N, input: ShellInput<N>): Promise<ShellOutput<N>>
  /**
   * Imports files by their local paths. Returns undefined if they must be uploaded instead.
   * @throws `VivimError`
   */
  openFiles(files: readonly File[], isPrivate: boolean): Promise<ImportId | undefined>
  /** Builds an external link to the conversation at route `path`. */
  linkTo(path: string): string
  /** Subscribes to host events and returns an unsubscribe function. */
  on(onMessage: (event: ShellEvent) => void): () => void
}

const bridge = z.object({
  platform: z.string(),
  version: z.string(),
  call: z.custom<(name: string, input: unknown) => Promise<unknown>>((value) => typeof value === 'function'),
  openFiles: z.custom<(files: readonly File[], isPrivate: boolean) => Promise<unknown>>((value) => typeof value === 'function'),
  on: z.custom<(listener: (event: unknown) => void) => () => void>((value) => typeof value === 'function'),
})
type Bridge = z.output<typeof bridge>

/** Detects the desktop window by its preload bridge. */
export function hostOf(window: Window): Host {
  const found = bridge.safeParse(Reflect.get(window, 'vivim'))
  return found.success ? desktopHost(found.data) : browserHost(window)
}

function desktopHost({ call, on, openFiles }: Bridge): Host {
  const read = <N extends ShellMethodName>(name: N, raw: unknown): ShellOutput<N> => {
    const answer = shellAnswer.parse(raw)
    if ('error' in answer) throw errorOf(answer.error)
    const { output }: { output: z.ZodType } = shellMethods[name]
    return output.parse(answer.value) as ShellOutput<N>
  }
  const ask = async <N extends ShellMethodName>(name: N, input: ShellInput<N>) => read(name, await call(name, input))
  const follow: Host['on'] = (onMessage) =>
    on((raw) => {
      const event = shellEvent.safeParse(raw)
      if (event.success) onMessage(event.data)
    })
  return {
    access: desktopAccess,
    commandLine: false,
    offers: () => true,
    call: ask,
    openFiles: async (files, isPrivate) => {
      const answer = await openFiles(files, isPrivate)
      return answer === null ? undefined : read('files.open', answer).import
    },
    linkTo: conversationLink,
    preferences: {
      load: () => ask('preferences.load', undefined).catch(() => null),
      save: (some) => void ask('preferences.save', JSON.stringify(some)).catch(() => undefined),
      follow: (onMessage) => void follow((event) => event.type === 'preferences' && onMessage(event.text)),
    },
    on: follow,
  }
}

const browserHost = (window: Window): Host => ({
  access: undefined,
  commandLine: true,
  offers: () => false,
  call: async () => {
    throw new VivimError('not-found')
  },
  openFiles: async () => undefined,
  linkTo: (path) => window.location.origin + path,
  preferences: browserPreferences(window),
  on: () => () => undefined,
})

/** Converts a route to a `vivim://` deep link, which works outside the window. */
function conversationLink(path: string): string {
  const { pathname, searchParams } = new URL(path, 'app://vivim')
  const unit = searchParams.get('unit')
  return `vivim://open/${pathname.slice('/c/'.length)}${unit ? `/${unit}` : ''}`
}

/** No token: the main process authenticates requests. */
const desktopAccess: TokenProvider = { token: () => undefined, renew: async () => false }
