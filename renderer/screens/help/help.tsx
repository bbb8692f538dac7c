import { type ReactNode, useEffect } from 'react'
import { Link } from 'wouter'
import { useHost } from '../../app/host-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { Command, PlainCommand, useAddressed } from '../../components/command.tsx'
import { useMedia } from '../../components/hooks/use-media.ts'
import { HelpText, Page, PageSection } from '../../components/parts.tsx'
import { SectionList, Sections } from '../../components/sections.tsx'
import { DataFolder } from '../settings/data/data-folder.tsx'
import css from './help.module.css'
import { Shortcuts } from './shortcuts.tsx'

const topics = [
  'in',
  'friends',
  'sharing',
  'circles',
  'messages',
  'calls',
  'search',
  'keys',
  'sealed',
  'where',
  'browser',
  'move',
  'commands',
  'wrong',
] as const
type Topic = (typeof topics)[number]

/** The help screen. */
export default function Help() {
  const text = useText()
  const { commandLine } = useHost()
  const shown = topics.filter((topic) => topic !== 'commands' || commandLine)
  const narrow = useMedia('(max-width: 44rem)')
  // This screen loads lazily, after the browser has tried to scroll to the fragment.
  useEffect(() => document.getElementById(location.hash.slice(1))?.scrollIntoView(), [])
  const answers: Readonly<Record<Topic, ReactNode>> = {
    in: <ImportHelp />,
    friends: <Steps topic="friends" to="/people" name={text('social.nav.people')} />,
    sharing: <Steps topic="sharing" to="/shares" name={text('social.nav.shares')} />,
    circles: <Steps topic="circles" to="/circles" name={text('social.nav.circles')} />,
    messages: <Steps topic="messages" to="/messages" name={text('chat.title')} />,
    calls: <Steps topic="calls" to="/settings/presence" name={text('realtime.settings')} />,
    search: <SearchHelp />,
    keys: <Shortcuts />,
    sealed: (
      <>
        <p>{text('help.sealed.text')}</p>
        <Link href="/settings/privacy">{text('help.sealed.link')}</Link>
      </>
    ),
    where: (
      <>
        <p>{text('help.where.text')}</p>
        <DataFolder />
      </>
    ),
    browser: (
      <>
        <p>{text('help.browser.text')}</p>
        <Link href="/settings/sessions">{text('help.browser.link')}</Link>
        <Command line="vivim link" hint={text('help.browser.command')} />
      </>
    ),
    move: <MigrationHelp />,
    commands: <Commands />,
    wrong: (
      <>
        <p>{text('help.wrong.text')}</p>
        <Link href="/settings/status">{text('help.wrong.link')}</Link>
      </>
    ),
  }
  const list = (
    <SectionList
      name={text('help.topics')}
      links={shown.map((topic) => ({ to: `#help-${topic}`, name: text(`help.${topic}`) }))}
    />
  )
  return (
    <Sections>
      {!narrow && list}
      <Page title={text('app.help')} lead={text('help.lead')}>
        {narrow && list}
        {shown.map((topic) => (
          <div key={topic} id={`help-${topic}`} className={css.topic}>
            <PageSection title={text(`help.${topic}`)}>{answers[topic]}</PageSection>
          </div>
        ))}
      </Page>
    </Sections>
  )
}

/** How to do something, what to know about it, and a link to its screen. */
function Steps({
  topic,
  to,
  name,
}: {
  topic: 'friends' | 'sharing' | 'circles' | 'messages' | 'calls'
  to: string
  name: string
}) {
  const text = useText()
  return (
    <>
      <p>{text(`help.${topic}.text`)}</p>
      <HelpText>{text(`help.${topic}.more`)}</HelpText>
      <Link href={to}>{name}</Link>
    </>
  )
}

function ImportHelp() {
  const text = useText()
  return (
    <>
      <p>{text('help.in.text')}</p>
      <p>{text('help.in.again')}</p>
      <Link href="/import">{text('help.in.link')}</Link>
    </>
  )
}

const questions = ['words', 'phrase', 'begun', 'without'] as const

function SearchHelp() {
  const text = useText()
  return (
    <>
      <table className={css.table}>
        <thead>
          <tr>
            <th scope="col">{text('help.search.type')}</th>
            <th scope="col">{text('help.search.finds')}</th>
          </tr>
        </thead>
        <tbody>
          {questions.map((question) => (
            <tr key={question}>
              <th scope="row">
                <code dir="auto">{text(`help.search.${question}`)}</code>
              </th>
              <td>{text(`help.search.${question}.finds`)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <HelpText>{text('help.search.more')}</HelpText>
      <Link href="/search">{text('help.search.link')}</Link>
    </>
  )
}

function MigrationHelp() {
  const text = useText()
  const { commandLine } = useHost()
  return (
    <>
      <ol className={css.steps}>
        <li>
          {text('help.move.words')} <Link href="/settings/keys">{text('settings.keys')}</Link>
        </li>
        <li>
          {text('help.move.backup')} <Link href="/settings/backup">{text('settings.backup')}</Link>
          <Command line="vivim backup FILE" />
        </li>
        {commandLine ? (
          <>
            <li>
              {text('help.move.restore')}
              <Command line="vivim restore FILE" />
            </li>
            <li>
              {text('help.move.serve')}
              <PlainCommand line="vivim serve" />
            </li>
          </>
        ) : (
          <li>{text('help.move.app')}</li>
        )}
      </ol>
      <HelpText>{text('help.move.old')}</HelpText>
    </>
  )
}

const lines = [
  ['serve', 'vivim serve'],
  ['link', 'vivim link'],
  ['import', 'vivim import FILE …'],
  ['search', 'vivim search WORDS …'],
  ['show', 'vivim show ID'],
  ['export', 'vivim export FILE'],
  ['backup', 'vivim backup FILE'],
  ['restore', 'vivim restore FILE'],
  ['status', 'vivim status'],
  ['doctor', 'vivim doctor'],
  ['help', 'vivim --help'],
] as const

function Commands() {
  const addressed = useAddressed()
  const text = useText()
  return (
    <>
      <table className={css.table}>
        <thead>
          <tr>
            <th scope="col">{text('help.commands.type')}</th>
            <th scope="col">{text('help.commands.does')}</th>
          </tr>
        </thead>
        <tbody>
          {lines.map(([name, line]) => (
            <tr key={name}>
              <th scope="row">
                <code dir="ltr">{addressed(line)}</code>
              </th>
              <td>{text(`help.commands.${name}`)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <HelpText>{text('settings.commands')}</HelpText>
    </>
  )
}
