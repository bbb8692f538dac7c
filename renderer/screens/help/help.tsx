import { type ReactNode, useEffect } from 'react'
import { Link } from 'wouter'
import { builtSiteUrl } from '../../../node-core/contract/site.ts'
import { useText } from '../../app/language/language.tsx'
import { usePlaceText } from '../../app/language/place-text.ts'
import { keepInView } from '../../components/keep-in-view.ts'
import { Page as Column } from '../../components/page.tsx'
import { HelpText, NestedSections, Page, PageSection } from '../../components/parts.tsx'
import { SectionList } from '../../components/sections.tsx'
import { useIsHostedUser } from '../../queries/hosting.ts'
import { DataFolder } from '../settings/data/data-folder.tsx'
import css from './help.module.css'
import { KeysHelp } from './keys.tsx'
import { PrivacyHelp } from './privacy.tsx'
import { Shortcuts } from './shortcuts.tsx'

const topics = [
  'in',
  'extension',
  'friends',
  'sharing',
  'missing',
  'phone',
  'circles',
  'messages',
  'calls',
  'search',
  'keys',
  'privacy',
  'encryption',
  'data',
  'where',
  'browser',
  'move',
  'wrong',
] as const
type Topic = (typeof topics)[number]

/** The help screen. */
export default function Help() {
  const text = useText()
  const isHosted = useIsHostedUser()
  const shown = topics.filter((topic) => topic !== 'where' || !isHosted)
  // This screen loads lazily, after the browser has tried to scroll to the fragment.
  useEffect(() => keepInView(document.getElementById(location.hash.slice(1))), [])
  const answers: Readonly<Record<Topic, ReactNode>> = {
    in: <ImportHelp />,
    friends: <Steps topic="friends" to="/people" name={text('social.nav.people')} />,
    sharing: <Steps topic="sharing" to="/shares" name={text('social.nav.shares')} />,
    extension: <Steps topic="extension" to="/import/extension" name={text('extension.title')} />,
    missing: <Steps topic="missing" to="/shares" name={text('social.nav.shares')} />,
    phone: <Steps topic="phone" to="/settings/devices" name={text('settings.devices')} />,
    circles: <Steps topic="circles" to="/circles" name={text('social.nav.circles')} />,
    messages: <Steps topic="messages" to="/messages" name={text('chat.title')} />,
    calls: <Steps topic="calls" to="/settings/presence" name={text('realtime.settings')} />,
    search: <SearchHelp />,
    keys: <Shortcuts />,
    privacy: (
      <>
        <p>{text('help.sealed.text')}</p>
        <PrivacyHelp />
      </>
    ),
    encryption: <KeysHelp />,
    data: <DataHelp />,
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
      </>
    ),
    move: isHosted ? <p>{text('help.move.server')}</p> : <MigrationHelp />,
    wrong: (
      <>
        <p>{text('help.wrong.text')}</p>
        <Link href="/settings/status">{text('help.wrong.link')}</Link>
      </>
    ),
  }
  const list = (
    <SectionList
      title={text('app.help')}
      name={text('help.topics')}
      links={shown.map((topic) => ({ to: `#help-${topic}`, name: text(`help.${topic}`) }))}
    />
  )
  return (
    <Column>
      <Page title={text('app.help')} lead={text('help.lead')}>
        <p>
          {builtSiteUrl ? (
            <a href={`${builtSiteUrl}/guide/`} target="_blank" rel="noopener noreferrer">
              {text('help.guide')}
            </a>
          ) : (
            text('help.guide.source')
          )}
        </p>
        {list}
        {shown.map((topic) => (
          <div key={topic} id={`help-${topic}`} className={css.topic}>
            <PageSection title={text(`help.${topic}`)}>
              <NestedSections value>{answers[topic]}</NestedSections>
            </PageSection>
          </div>
        ))}
      </Page>
    </Column>
  )
}

/** How to do something, what to know about it, and a link to its screen. */
function Steps({
  topic,
  to,
  name,
}: {
  topic: 'extension' | 'missing' | 'phone' | 'friends' | 'sharing' | 'circles' | 'messages' | 'calls'
  to: string
  name: string
}) {
  const text = usePlaceText()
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
  return (
    <>
      <ol className={css.steps}>
        <li>
          {text('help.move.words')} <Link href="/settings/keys">{text('settings.keys')}</Link>
        </li>
        <li>
          {text('help.move.backup')} <Link href="/settings/backup">{text('settings.backup')}</Link>
        </li>
        <li>{text('help.move.app')}</li>
      </ol>
      <HelpText>{text('help.move.old')}</HelpText>
    </>
  )
}

function DataHelp() {
  const text = useText()
  const isHosted = useIsHostedUser()
  return (
    <>
      <p>{text('settings.backup.make.text')}</p>
      {!isHosted && (
        <p>
          {text('settings.backup.own.text')} {text('settings.backup.own.stays')}
        </p>
      )}
      <p>{text('settings.backup.or-export.text')}</p>
      <p>{text('settings.delete.conversation')}</p>
      <p>
        {text('settings.delete.import')} <Link href="/import">{text('settings.delete.import.link')}</Link>
      </p>
    </>
  )
}
