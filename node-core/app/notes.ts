/** Wires up notes and their live editing. */

import type { ScopeOf } from '../contract/scope.ts'
import { noteHandlers } from '../library/notes/handlers.ts'
import { noteChannel } from '../library/notes/live-channel.ts'
import { createLiveNotes } from '../library/notes/live-notes.ts'
import { replicatedNotes } from '../library/notes/replicated-notes.ts'
import { pausableChannel, pausableReplication } from '../operations/damage/guard.ts'
import type { Devices } from './devices.ts'
import type { LibraryFeature } from './library.ts'
import type { StoreWith } from './storage/store.ts'
import type { Sync } from './sync.ts'

interface NotesDeps {
  scopeOf: ScopeOf
  library: Pick<LibraryFeature, 'library' | 'damage'>
  sync: Pick<Sync, 'addChannel'>
  devices: Pick<Devices, 'sessions'>
}

export function createNotes(
  store: StoreWith<'accountOf' | 'after' | 'append' | 'failed' | 'generation' | 'keysOf' | 'onCommit' | 'random' | 'reader'>,
  { library: { library, damage }, sync, devices: { sessions }, scopeOf }: NotesDeps,
) {
  const { reader, keysOf, accountOf, append, random, after, generation } = store
  const live = createLiveNotes({
    reader,
    keysOf,
    accountOf,
    append,
    random,
    after,
    nameOf: ({ account, session }) => sessions.list(account).find(({ id }) => id === session)?.name ?? null,
    onError: store.failed('writing a note'),
  })
  store.onCommit((account) => live.touched(account))
  sync.addChannel(pausableReplication(replicatedNotes(live, after), damage.isPaused))
  return {
    handlers: { ...noteHandlers({ library, accountOf, append, random, generation }), ...live.handlers },
    channels: [pausableChannel(noteChannel(live, scopeOf), accountOf, damage.isPaused)],
    flush: () => live.settle(),
    stop: () => live.close(),
  }
}
