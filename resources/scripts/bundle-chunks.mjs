// @ts-check
// Puts the modules that load at startup into few files. By default each dynamic import splits the code that it shares with
// others, and resolving those hundreds of files takes a third of a node's start.
import { basename } from 'node:path'

/** @typedef {import('vite').Rolldown.ChunkingContext} Graph */

/**
 * Returns a function that names a module's chunk. Modules share a chunk if the same programs use them, so the CLI and the threads
 * load none of the node's other code. Modules that no program loads at startup are left to the bundler.
 * @param {{ entries: string[], thin: string[], cli: string[], nodes: string[] }} paths Only a process that opens a node loads the
 * `nodes`. `thin` and `cli` list the stages in which the command line's code loads.
 * @returns {(id: string, graph: Graph) => string | null}
 */
export function startupChunks({ entries, thin, cli, nodes }) {
  /** @type {Map<string, string> | undefined} */
  let names

  /** @param {Graph} graph */
  function assign(graph) {
    const imports = (/** @type {string} */ id) => graph.getModuleInfo(id)?.importedIds ?? []
    const dynamic = (/** @type {string} */ id) => graph.getModuleInfo(id)?.dynamicallyImportedIds ?? []
    const withoutNode = (/** @type {string} */ id) => [...imports(id), ...dynamic(id)].filter((next) => !nodes.includes(next))
    const atStartup = [...entries, ...thin, ...cli, ...nodes].map((id) => reachable([id], imports))
    const sets = [...atStartup, ...entries.map((id) => reachable([id], withoutNode))]
    const modules = new Set(atStartup.flatMap((set) => [...set]).filter((id) => !entries.includes(id)))
    // The thin clients are one file. Every other command loads the first stage, so all of that is one more. What a thread needs stays apart.
    const ofThreads = reachable(
      entries.filter((id) => !/\/bin\/[^/]+$/.test(id)),
      imports,
    )
    const [ofThin, ofCommands] = [reachable(thin, imports), reachable(cli.slice(0, 1), imports)]
    const groups = Map.groupBy(modules, (id) => {
      if (ofThin.has(id)) return ofThreads.has(id) ? 'thin and threads' : 'thin'
      return ofCommands.has(id) && !ofThreads.has(id) ? '' : sets.map((set) => Number(set.has(id))).join('')
    })
    return new Map(
      [...groups.values()].flatMap((ids, index) => ids.map((id) => [id, `${/\w+/.exec(basename(ids[0] ?? ''))}-${index}`])),
    )
  }

  return (id, graph) => {
    names ??= assign(graph)
    return names.get(id) ?? null
  }
}

/**
 * @param {string[]} roots
 * @param {(id: string) => readonly string[]} next
 */
function reachable(roots, next) {
  const found = new Set(roots)
  for (const id of found) for (const other of next(id)) found.add(other)
  return found
}
