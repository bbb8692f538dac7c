/** Runs in the sandbox, which refuses the browser's IndexedDB. This one is in memory. */
import * as fake from 'fake-indexeddb'

for (const [name, value] of Object.entries(fake))
  if (/^(?:IDB|indexedDB)/.test(name)) Object.defineProperty(window, name, { value, configurable: true, writable: true })
