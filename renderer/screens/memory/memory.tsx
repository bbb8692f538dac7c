/** What assistants remember about the user, and what the user tells them. */
import { useSearchParams } from 'wouter'
import { useText } from '../../app/language/language.tsx'
import { BackLink } from '../../components/back-link.tsx'
import { Page, PageHead } from '../../components/page.tsx'
import { Tabs } from '../../components/social/controls.tsx'
import { Notes } from './notes.tsx'
import { Remembered } from './remembered.tsx'

const tabs = ['remembered', 'notes'] as const

export default function MemoryScreen() {
  const text = useText()
  const [search, setSearch] = useSearchParams()
  const tab = tabs.find((one) => one === search.get('tab')) ?? 'remembered'
  return (
    <Page back={<BackLink to="/" name={text('app.library')} />}>
      <PageHead title={text('memory.title')} lead={text('memory.lead')} />
      <Tabs
        chosen={tab}
        choose={(next) => setSearch({ tab: next }, { replace: true })}
        tabs={tabs.map((one) => [one, text(`memory.tab.${one}`)])}
      />
      {tab === 'remembered' && <Remembered />}
      {/* It stays mounted, so that a look at the other tab loses no unsaved text. */}
      <div hidden={tab !== 'notes'}>
        <Notes />
      </div>
    </Page>
  )
}
