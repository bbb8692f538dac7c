/** A weak find is no secret if the conversation also uses it as a path, a module, a branch or a name in code. */
import { before, occurrences } from './spans.ts'

/** Only a path on a disk counts: a URL or a route can hold a token. */
const inPath = /(?:^|[\s\0"'`=(>])(?:~|\.{1,2}|\/(?:Users|home|root|tmp|var|private|mnt|workspaces?)|[A-Z]:)[\\/][\w.@\\/-]*$/
const asModule = /(?:\b(?:import|module|package) |(?:\}|\bimport \w+) from |\b(?:require|import)\()["']@?$|\bnode_modules\/@?$/
const asBranch = /(?:\b(?:On branch|git (?:checkout|switch)(?: -[bcB])?) |\b(?:refs\/heads|origin)\/)(?:[\w-]+\/)?$/
/** A branch is often named after a job or a ticket, as in `origin/fix-1234`. */
const inBranch = new RegExp(String.raw`${asBranch.source.slice(0, -1)}[\w.-]{1,100}[-_]$`)
const asRepository = /(?<![\w.])git(?:hub|lab)\.com[/:]$/
const wordyName = /^[A-Za-z][a-z]+\d{0,3}(?:(?:[A-Z]{1,5}|_)[a-z]{2,}\d{0,3})+$/
const declared = /\b(?:def|function|func|fn|class|struct|interface|const|let|var) $/

/** Those of `finds` that `text` uses in one of these ways. */
export function usedAsNames(text: string, finds: Iterable<string>): Set<string> {
  const uses = occurrences(text, new Set(finds), 'word', 3, ({ start, end }) => {
    const lead = before(text, start, 200)
    if (declared.test(lead)) return /^ ?[(:={<]/.test(text.slice(end, end + 2))
    const found = text.slice(start, end)
    if (/^\d+$/.test(found) && inBranch.test(lead)) return true
    // A call of a function whose name is made of words.
    if (text[end] === '(' && wordyName.test(found)) return true
    return [inPath, asModule, asBranch, asRepository].some((use) => use.test(lead))
  })
  return new Set(uses.map(({ start, end }) => text.slice(start, end)))
}

const namesElement = /(?:\b(?:id|class(?:Name)?)=["'](?:[\w-]+ )*|getElementById\(["'`]|\bcase ["'])$/
const startsMember = /(?:[{,]\s*|\n[ \t]+)["']?$/
/**
 * What follows an object's key in code: a list, an object, a number or a keyword. Other words and strings do not count, because
 * they could follow a password in a table or a note.
 */
const memberValue = /^["']?: ?(?:[[{(]|\d[\d.]*[,\s}]|(?:function|true|false)\b|new )/
const asSelector = /(?:[\n{},>]\s*|querySelector(?:All)?\(["'`])[.#]$/

/** Those of `finds` that code in `text` declares: as a variable, a function, a member, or an element's id or class. */
export function declaredNames(text: string, finds: Iterable<string>): Set<string> {
  const uses = occurrences(text, new Set(finds), 'word', 3, ({ start, end }) => {
    const [lead, rest] = [before(text, start, 60), text.slice(end, end + 20)]
    if (/^[\w-]/.test(rest)) return false
    if (declared.test(lead)) return /^ ?[(:={<;,]/.test(rest)
    if (asSelector.test(lead)) return /^(?: ?\{|["'`]\))/.test(rest)
    if (/(?:^|[\n\0])[ \t]*(?:(?:self|this)\.)?$/.test(lead) && rest.startsWith(' = ')) return true
    return namesElement.test(lead) || (startsMember.test(lead) && memberValue.test(rest))
  })
  return new Set(uses.map(({ start, end }) => text.slice(start, end)))
}
