/** Tells the commands that are known to print a commit, a checksum, an id or a name. Any other may print a secret. */
import type { TakenStep, ToolUnit } from '../../../text/tools/steps.ts'
import { anyOf } from './spans.ts'

const program = (names: string): RegExp => new RegExp(String.raw`^${anyOf(names)}(?![\w-])`, 'i')
const git = (commands: string): string => String.raw`(?:git|jj|hg)(?:\s-[cCR]\s\S+|\s--\S+)*\s${anyOf(commands)}`

/** The output of these commands does not depend on their input. */
const printsPublic = program(String.raw`
  ${git(String.raw`rev-parse rev-list log reflog merge-base hash-object commit-tree write-tree patch-id ls-remote ls-files ls-tree describe
    branch tag id stash\screate symbolic-ref show-ref for-each-ref diff\s.*--name-only show\s.*--(?:format|pretty|name-only)`)}
  (?:sha\d*|md5|b[23]|ck|xxh)sum md5 openssl\s(?:dgst|sha\d*|md5) Get-FileHash nix[\s-](?:hash|prefetch-\w+)
  (?:docker|podman)(?:[\s-]compose)?\s(?:ps|images|build|create|commit|start|stop|restart|rm|(?:network|volume)\s\w+|run\s(?:.*\s)?(?:-d|--detach))
  uuidgen mktemp ls find fd pwd basename dirname realpath readlink which hostname uname date wc (?:grep|rg)\s-\w*l\w*`)
const printsNothing = program(String.raw`
  cd pushd export set source sleep mkdir rm cp mv touch true test \w+=\S*$ ${git('add commit fetch pull push checkout switch status')}`)
/** They pass on a part of their input. */
const selects = program('head tail cut awk sed tr sort uniq grep jq cat')
/** A field, a variable or a file that the command asks for by name. */
const asksForId =
  /(?:--(?:jq|json|query|format|template)[ =]|\b(?:jq|yq)(?: -\w+)* |jsonpath=|\b(?:echo|printenv|cat) )\S{0,200}?(?:(?<![a-z])(?:sha\d*|commit|hash|checksum|digest|revision|HEAD|refs\/\S+|(?:o|uu)?id)|(?<=[a-z])(?:Oi|I)d|_(?:SHA|ID|COMMIT|HASH))(?!\w)\W*(?:\s|$)/
const namesSecret = /secret|passw|token|credential|(?<![a-z])key(?![a-z])|apikey/i
const MAX_COMMAND = 4000

function isKnownPipeline(pipeline: string): boolean {
  const stages = pipeline.split('|').map((stage) => stage.trim().replace(/^(?:sudo |time |rtk |\w+=\S* )+/, ''))
  const source = stages.findLast((stage, at) => at === 0 || !selects.test(stage)) ?? ''
  if (printsPublic.test(source) || printsNothing.test(source)) return true
  if (/^echo(?: ["']?[\w\s=#*:-]*["']?)?$/.test(source)) return true
  return asksForId.test(pipeline) && !namesSecret.test(pipeline)
}

/** The shell command that does what a step did. Empty if there is none. */
export function commandOf({ step, call }: TakenStep<ToolUnit>): string {
  if (step.kind === 'shell') return step.command
  if (step.kind === 'read') return `cat ${step.paths.join(' ')}`
  return step.kind === 'search' && /glob|^l|file/i.test(call.name ?? '') ? 'ls' : ''
}

export function printsNoSecret(command: string): boolean {
  if (command.length > MAX_COMMAND) return false
  // Quoted text is an argument, whatever it holds.
  const flat = command.replaceAll(/"[^"]*"|'[^']*'/g, (quoted) => quoted.replaceAll(/[\n;&|]/g, ' '))
  const pipelines = flat.split(/&&|\|\||[;\n]/).filter((one) => one.trim())
  return pipelines.length > 0 && pipelines.every(isKnownPipeline)
}

export const asksForSecret = (command: string): boolean => command.length <= MAX_COMMAND && namesSecret.test(command)
