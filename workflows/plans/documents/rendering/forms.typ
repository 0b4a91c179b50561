// Renders the forms จ.1 and จ.1-1 (กจ.1 and กจ.1-1 for a cluster), the plan book and letters.
// sys.inputs.forms holds the filled-in sheets (form, title, lines, tables, notes), or a `book` (title,
// cover, contents, lists, passages, appendices), or a `letter` (blocks, emblem). sys.inputs.content holds
// the plan's sealed content, for columns that the sheets lack.
#let forms = json(bytes(sys.inputs.forms))
#let digits = forms.digits // a function that names `forms` is slow: all of it is hashed at each call
#let size = forms.points * 1pt
// Sarabun at 10.5 pt is as large as TH Sarabun at 16 pt; a line of either is 21.3 pt high.
#let scaled(share, body) = {
  set text(size: size * share, top-edge: 12pt * share, bottom-edge: -4pt * share)
  set par(leading: 1.3pt * share, spacing: 1.3pt * share)
  body
}
#set document(title: forms.title)
#set text(font: forms.fonts, size: size, lang: "th", top-edge: 12pt, bottom-edge: -4pt)
#set par(leading: 5.3pt, spacing: 5.3pt)

#let in-digits(number) = str(number).replace(regex("[0-9]"), it => digits.at(int(it.text)))
#set super(typographic: false, size: 0.65em)
#set sub(typographic: false, size: 0.65em)
#show selector.or(super, sub): set text(top-edge: 0pt, bottom-edge: 0pt)
#set footnote(numbering: in-digits)
#set footnote.entry(indent: 0pt, gap: 2pt)
#show footnote.entry: it => scaled(0.8, it)
#let qr = if forms.qr != none { image(bytes(forms.qr), format: "png", scaling: "pixelated", width: 17mm) }
#set page(
  paper: "a4",
  margin: (x: 20mm, top: 18mm, bottom: 26mm),
  header: context align(center, in-digits(here().page())),
  footer: scaled(0.75, grid(columns: (1fr, auto), align: horizon, forms.foot.join("\n"), qr)),
  footer-descent: 2mm,
  foreground: if forms.mark != none {
    rotate(-35deg, text(size * 16, fill: rgb(0, 0, 0, 12%), weight: "bold", top-edge: "x-height", forms.mark))
  },
)

// Typst would break Thai words anywhere, so each word in `words` is enclosed in U+200B and kept whole.
#let word(it) = box(it)
#let kept(words) = for (at, part) in words.split("\u{200b}").enumerate() {
  if calc.odd(at) { word(part) } else if part != "" { part }
}

// A line that begins with a tab is indented.
#let lines(said, other: it => it) = if "\t" not in said { kept(said) } else {
  for line in said.split("\n") { if line.starts-with("\t") { pad(left: 7mm, kept(line.trim("\t"))) } else { pad(other(kept(line))) } }
}

#let accent = rgb("1f3864")
#let sides = (left: left, center: center, right: right, justify: left)

// Sarabun comes without italics, so words are slanted.
#let slanted(body) = {
  show regex("[^\s/-]+"): it => box(skew(ax: -12deg, it))
  body
}
// Thai has few spaces, so a justified line also stretches between its words.
#let stretchy(words) = {
  let parts = words.split("\u{200b}")
  for (at, part) in parts.enumerate() {
    if calc.odd(at) { word(part) } else if part != "" { part } else if 0 < at and at < parts.len() - 1 { text(spacing: 0pt, " ") }
  }
}
#let runs(some, justify: false) = for one in some {
  let said = [#if justify { stretchy(one.text) } else { kept(one.text) }]
  if one.italic { said = slanted(said) }
  if one.bold { said = strong(said) }
  if one.superscript { said = super(said) } else if one.subscript { said = sub(said) }
  if one.underline or one.link != "" { said = underline(offset: 2pt, said) }
  if one.link != "" { said = link(one.link, text(fill: accent, said)) }
  if one.footnote != "" { sym.wj + footnote(kept(one.footnote)) } else { said }
}

// A paragraph, list item or picture of a chapter or of one of its cells. sys.inputs has each image as SVG, by its hash.
#let paragraph(one, indent: 0pt) = if one.picture != none {
  let (sha256, svg, width, height, alt) = one.picture
  let picture = image(bytes(if svg == "" { sys.inputs.at(sha256) } else { svg }), format: "svg", width: width * 1pt, height: height * 1pt, fit: "stretch", alt: alt)
  block(sticky: one.stays, width: 100%, above: 9pt, below: 7pt, align(center, picture))
} else {
  set align(sides.at(one.align)) if one.align != "left"
  set align(center) if one.role == "caption"
  let justify = one.align == "justify"
  let start = if one.marker != "" {
    h(-one.hanging * 1pt) + box(width: one.hanging * 1pt, one.marker)
  } else if one.align in ("left", "justify") { h(indent) }
  let body = par(justify: justify, linebreaks: "simple", [#start#runs(one.runs, justify: justify)])
  block(sticky: one.stays, width: 100%, inset: (left: one.indent * 1pt), body)
}

#let cell(one, head: false, wide: false, long: false) = table.cell(
  colspan: one.across,
  rowspan: one.down,
  align: if head { center + horizon } else { sides.at(one.align) },
  fill: if head { luma(235) } else if one.bold and wide { luma(247) },
  breakable: long or (one.down > 1 and not head),
  {
    set text(weight: "bold") if head or one.bold
    if one.leads > 1 { h(10pt * (one.leads - 1)) }
    if one.parts != () {
      for part in one.parts { paragraph(part) }
    } else if one.text == "" {
      v(12pt)
    } else if one.words == "" { one.text } else if one.outlined { lines(one.words, other: strong) } else { lines(one.words) }
  },
)

// The name of a group is not left alone at the foot of a page.
#let row(cells, wide: false) = {
  // An unbreakable cell makes its row unbreakable, so long rows must allow breaks or their overflow would
  // be lost.
  let long = cells.any(one => one.long or one.text.len() > 900 or one.text.split("\n").len() > 15)
  let made = cells.map(cell.with(wide: wide, long: long))
  if cells != () and cells.first().leads > 0 { table.header(level: 1 + cells.first().leads, repeat: false, ..made) } else { made }
}

#let columns-of(cells) = cells.map(it => it.across).sum(default: 0)
#let is-movable(cells, columns) = columns-of(cells) == columns and not cells.any(it => it.long or it.leads > 0 or it.text.len() > 900)

// Keeps a total with the last unbreakable row, so that it is not alone at the top of a page.
#let rows(some, wide: false, has-notes: false) = {
  let made = some.map(row.with(wide: wide))
  if some.len() > 1 and () not in some.slice(-2) {
    let (last, total) = (some.at(-2), some.last().first())
    let is-whole = last.first().leads == 0 and last.map(one => one.text.len()).sum() <= 900
    if is-whole and (total.bold and total.align == "right" or has-notes and is-movable(last, columns-of(some.last()))) { made.at(-2) = table.header(level: 9, repeat: false, ..made.at(-2)) }
  }
  if has-notes { made.at(-1) = table.header(level: 10, repeat: false, ..made.at(-1)) }
  made.flatten()
}

#let tabled(one, wide: false, inset: 3pt, notes: none) = scaled(one.scale, table(
  columns: one.widths.map(share => share * 1fr),
  stroke: 0.5pt,
  inset: (x: inset, y: 3pt),
  ..{
    let head = one.head.flatten().map(cell.with(head: true, long: not one.repeats))
    if one.repeats and head != () { (table.header(..head),) } else { head }
  },
  ..rows(one.rows, wide: wide, has-notes: notes != none),
  ..if notes != none {
    (table.cell(colspan: one.widths.len(), stroke: (x: none, bottom: none), inset: (x: 0pt, top: 3mm), breakable: false, scaled(1, notes)),)
  },
))

#let sheet-body(sheet, share) = {
  // Typst reuses the layout of a box, and most of these texts are the same on every sheet.
  align(right, strong(box(sheet.form)))
  align(center, text(size * 1.125, strong(sheet.title.map(box).join("\n"))))
  v(2mm)
  for ((label, _), said) in sheet.lines.zip(sheet.words) {
    let start = if label.len() < 150 { box(label + ":") } else { label + ":" } // A long label must be able to wrap.
    par(hanging-indent: 7mm, strong(start + " ") + kept(said))
  }
  for one in sheet.tables { block(above: 4mm, tabled((..one, scale: one.scale * share), wide: sheet.wide, inset: if sheet.wide { 3pt } else { 6pt })) }
  for note in sheet.words.slice(sheet.lines.len()) { block(above: 4mm, kept(note)) }
}

// The height of a sheet if no line had to be broken. Counting lines is much faster than measuring them.
#let least-height(sheet, share) = {
  let count(said) = said.split("\n").filter(line => line.trim() != "").len()
  let height = 21.3pt * (sheet.form, ..sheet.title, ..sheet.lines.map(array.last)).map(count).sum()
  for one in sheet.tables {
    for cells in one.head + one.rows {
      let counts = cells.filter(it => it.down == 1 and it.parts == ()).map(it => count(it.text))
      if counts != () { height += 6pt + (17.3pt * calc.max(..counts) - 1.3pt) * one.scale * share }
    }
  }
  height
}

// Sets a sheet's tables in smaller type if that keeps its last few lines from taking a page of their own.
#let fitted(sheet) = if least-height(sheet, 0.85) > 252mm { sheet-body(sheet, 1) } else { context {
  let pages(share) = measure(sheet-body(sheet, share), width: 170mm).height / 252mm
  let length = pages(1)
  let share = if 1 < length and length < 1.35 { (0.92, 0.85).find(share => pages(share) <= 1) }
  sheet-body(sheet, if share == none { 1 } else { share })
} }

#let sheets(some, level: 1, fits: false) = for sheet in some {
  show heading: none
  set page(flipped: true, margin: (x: 12mm, top: 18mm, bottom: 26mm)) if sheet.wide
  pagebreak(weak: true)
  heading(level: level, outlined: false, bookmarked: true, sheet.name)
  if fits and not sheet.wide { fitted(sheet) } else { sheet-body(sheet, 1) }
}

#sheets(forms.sheets)

// The plan book. Its contents are the outlined headings: those of the first three levels, and the appendices.
#let passage(one) = if "rows" in one {
  block(above: 3mm, below: 3mm, tabled(one))
} else if one.level > 0 {
  if one.level == 1 { pagebreak(weak: true) }
  set align(sides.at(one.align))
  heading(level: one.level, outlined: one.level <= 3, runs(one.runs))
} else if one.role in ("table", "summary", "figure") {
  block(sticky: one.stays, width: 100%, above: 10pt, breakable: false, {
    [#metadata(runs(one.runs))#label(one.role)]
    align(if one.role == "figure" { center } else { left }, strong(runs(one.runs)))
  })
} else if one.role == "source" {
  block(width: 100%, below: 11pt, scaled(0.85, paragraph(one)))
} else { paragraph(one, indent: 10mm) }

// A short source and note become a row without borders, so that they take the table's last rows to a new page.
#let notes-of(one, following) = {
  if one.rows.len() < 2 or not is-movable(one.rows.last(), one.widths.len()) { return () }
  let is-note(it) = it.at("role", default: "") in ("source", "note") and {
    let said = it.runs.map(run => run.text).sum(default: "")
    said.len() < 1200 and said.split("\n").len() < 5
  }
  following.slice(0, following.position(it => not is-note(it)))
}

// Consecutive passages with the same orientation share their pages.
#let passages(some) = {
  let start = 0
  for end in range(1, some.len() + 1) {
    let wide = some.at(start).landscape != ""
    if end == some.len() or (some.at(end).landscape != "") != wide {
      set page(flipped: true, margin: (x: 12mm, top: 18mm, bottom: 26mm)) if wide
      while start < end {
        let one = some.at(start)
        let notes = if "rows" in one { notes-of(one, some.slice(start + 1, calc.min(start + 3, end))) } else { () }
        if notes == () { passage(one) } else { block(above: 3mm, below: 3mm, tabled(one, notes: notes.map(passage).join())) }
        start += 1 + notes.len()
      }
    }
  }
}

#let entry(target, body) = link(target, grid(
  columns: (1fr, 9mm),
  align: (left, right + bottom),
  body + " " + box(width: 1fr, repeat(".")),
  in-digits(target.page()),
))

#if forms.book != none {
  let book = forms.book
  // The contents of the Word file take their pages from these keywords.
  context {
    let captions = book.lists.map(((role, _)) => query(label(role))).flatten()
    let pages = (query(heading.where(outlined: true)) + captions).map(it => str(it.location().page()))
    set document(keywords: ("contents", ..pages).join(" "))
  }
  show heading: it => block(
    sticky: true,
    width: 100%,
    above: (0pt, 17pt, 13pt).at(it.level - 1, default: 11pt),
    inset: if it.level == 1 { (top: 4pt, bottom: 9pt) } else { (left: 5mm * calc.max(it.level - 4, 0)) },
    stroke: if it.level == 1 { (bottom: 1pt + accent) },
    below: (17pt, 8pt).at(it.level - 1, default: 5.3pt),
    {
      set text(size * (1.375, 1.125).at(it.level - 1, default: 1), weight: "bold")
      set par(leading: 12pt) if it.level == 1
      set text(fill: accent) if it.level <= 3
      if it.level == 1 { align(center, it.body) } else { it.body }
    },
  )
  show outline.entry: it => block(inset: (left: 10mm * (it.level - 1)), {
    set text(weight: "bold") if it.level == 1
    entry(it.element.location(), it.body())
  })
  page(header: none, align(center, {
    v(60mm)
    let title = par(leading: 26pt, text(size * 2, fill: accent, strong(kept(book.title))))
    block(width: 100%, inset: (y: 13mm), stroke: (y: 2pt + accent), title)
    v(16mm)
    let (first, ..others) = book.cover.map(kept)
    par(leading: 16pt, text(size * 1.125, (text(size * 1.5, strong[#first]), ..others).join("\n")))
  }))
  outline(title: book.contents)
  if book.lists != () { pagebreak() }
  for (role, title) in book.lists {
    heading(outlined: false, bookmarked: true, title)
    context for caption in query(label(role)) { block(entry(caption.location(), caption.value)) }
    v(10mm, weak: true)
  }
  passages(book.passages)
  for one in book.appendices {
    page(v(88mm) + heading(kept(one.title)))
    sheets(one.sheets, level: 2, fits: one.sheets.len() <= 200) // Measuring takes time and memory.
  }
}

// A letter, laid out by the regulation on correspondence. Without an emblem, its space is left blank.
#let part(one, emblem) = if "rows" in one { block(above: 4mm, tabled(one)) } else {
  let (label, said) = (kept(one.label), kept(one.text))
  let spaced(room, body) = block(above: room + 5.3pt, width: 100%, sticky: one.stays or one.shape == "heading", body)
  if one.shape == "head" {
    v(-10mm)
    grid(columns: (1fr, 34mm, 1fr), pad(top: 24mm, label), emblem, pad(top: 24mm, left: 10mm, said))
  } else if one.shape in ("emblem", "title", "page") {
    if one.shape == "emblem" { v(-10mm); align(center, emblem) }
    if one.shape == "page" { pagebreak(weak: true) }
    spaced(6pt, align(center, strong(said)))
  } else if one.shape == "date" {
    spaced(6pt, pad(left: 50%, said))
  } else if one.shape == "line" {
    spaced(6pt, grid(columns: (auto, 1fr), column-gutter: 4mm, label, said))
  } else if one.shape == "paragraph" {
    spaced(6pt, par(h(25mm) + said))
  } else if one.shape == "item" {
    spaced(0pt, pad(left: 15mm, if one.label == "" { par(hanging-indent: 10mm, said) } else { grid(columns: (10mm, 1fr), label, said) }))
  } else if one.shape == "sign" {
    spaced(12pt, block(breakable: false, width: 100%, inset: (left: 33mm), align(center, stack(label, 20mm, said))))
  } else if one.shape == "foot" {
    spaced(30pt, block(breakable: false, said))
  } else { spaced(10pt, if one.shape == "heading" { strong(said) } else { said }) }
}

#if forms.letter != none {
  set page(
    margin: (left: 30mm, right: 20mm, top: 25mm, bottom: 20mm),
    header: context if here().page() > 1 { align(center, "- " + in-digits(here().page()) + " -") },
    footer: none,
  )
  let picture = forms.letter.emblem
  let emblem = box(width: 34mm, height: 30mm, if picture != () { image(bytes(picture), width: 100%, height: 100%, fit: "contain") })
  for one in forms.letter.blocks { part(one, emblem) }
}
