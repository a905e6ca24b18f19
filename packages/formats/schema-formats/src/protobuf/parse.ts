/** Reads the text of a `.proto` file into a syntax tree. Names are resolved later, by the linker. */
import { nameLengthMax } from '../limits.ts';
import {
  type Declaration,
  type EnumNode,
  emptyScope,
  enumNumberMax,
  type FieldNode,
  type FileNode,
  fieldNumberMax,
  isEdition,
  type MessageNode,
  type MethodType,
  type OptionNode,
  type RangeNode,
  type Scope,
  type ServiceNode,
  type TypeName,
} from './syntax.ts';
import { Tokens } from './tokens.ts';

export function parseProto(text: string): FileNode {
  return new Parser(text).file();
}

class Parser extends Tokens {
  readonly #file: FileNode = { ...emptyScope(), syntax: undefined, package: undefined, imports: [], services: [] };
  #depth = 0;

  file(): FileNode {
    const file = this.#file;
    if (this.next === 'syntax' || this.next === 'edition') this.#syntax();
    while (this.next !== '') {
      const { at } = this;
      if (this.take(';') || this.#member(file)) continue;
      if (this.take('service')) file.services.push(this.#service());
      else if (this.take('import')) {
        const modifier = ['public', file.syntax === '2024' ? 'option' : 'weak'].find((word) => this.take(word));
        file.imports.push({ path: this.bytes().toString(), modifier, at });
        this.expect(';');
      } else if (this.take('package')) {
        if (file.package !== undefined) this.refuse('the file has two packages', at);
        file.package = this.atName ? this.dottedName() : this.fail('a name');
        if (file.package.length > nameLengthMax)
          this.refuse(`the package has more than ${nameLengthMax} characters`, at);
        this.expect(';');
      } else this.fail('message, enum, service, extend, import, package or option');
    }
    return file;
  }

  #syntax(): void {
    const allowed = this.advance() === 'syntax' ? (['proto2', 'proto3'] as const) : (['2023', '2024'] as const);
    this.expect('=');
    const { at } = this;
    const given = this.bytes().toString();
    this.#file.syntax =
      allowed.find((name) => name === given) ?? this.refuse(`expected "${allowed.join('" or "')}"`, at);
    this.expect(';');
  }

  /** Reads a statement that files and messages have in common, if one follows. */
  #member(scope: Scope): boolean {
    const visibility =
      this.#file.syntax === '2024' ? (['export', 'local'] as const).find((word) => this.take(word)) : undefined;
    if (this.take('message')) scope.messages.push(this.#message({ ...this.#declaration(), visibility }));
    else if (this.take('enum')) scope.enums.push({ ...this.#enum(), visibility });
    else if (visibility !== undefined) this.fail('message or enum');
    else if (this.take('extend')) {
      const [extendee, fields] = [this.#typeName(), [] as FieldNode[]];
      this.#block(undefined, () => fields.push(this.#field(undefined)));
      scope.extends.push({ extendee, fields });
    } else return this.#optionStatement(scope.options);
    return true;
  }

  #declaration(): Declaration {
    return { at: this.at, name: this.name(), options: [] };
  }

  #typeName(): TypeName {
    return { at: this.at, text: this.dottedName() };
  }

  #block(options: OptionNode[] | undefined, statement: () => unknown): void {
    this.expect('{');
    while (!this.take('}')) {
      if (this.next === '') this.fail("'}'");
      if (!this.take(';') && !(options !== undefined && this.#optionStatement(options))) statement();
    }
  }

  #message(declaration: Declaration): MessageNode {
    const message: MessageNode = {
      ...emptyScope(),
      ...declaration,
      fields: [],
      oneofs: [],
      reserved: [],
      extensions: [],
    };
    this.checkDepth(++this.#depth);
    this.#block(message.options, () => {
      if (this.take('reserved')) message.reserved.push(this.#reserved(1, fieldNumberMax));
      else if (this.take('extensions')) {
        const ranges = this.#separated(() => this.#range(1, enumNumberMax - 1));
        message.extensions.push({ ranges, options: this.#optionList() });
        this.expect(';');
      } else if (this.take('oneof')) {
        const [oneof, count] = [this.#declaration(), message.fields.length];
        message.oneofs.push(oneof);
        this.#block(oneof.options, () => message.fields.push(this.#field(oneof)));
        if (message.fields.length === count) this.refuse(`the oneof '${oneof.name}' has no fields`, oneof.at);
      } else if (!this.#member(message)) message.fields.push(this.#field(undefined));
    });
    this.#depth--;
    return message;
  }

  #field(oneof: Declaration | undefined): FieldNode {
    const start = this.at;
    const label = (['optional', 'required', 'repeated'] as const).find((word) => this.take(word));
    let type = this.#typeName();
    let mapKey: string | undefined;
    if (type.text === 'map' && this.take('<')) {
      mapKey = this.name();
      this.expect(',');
      type = this.#typeName();
      this.expect('>');
    }
    const problem = this.#labelProblem(label, mapKey !== undefined, oneof !== undefined);
    if (problem !== undefined) this.refuse(problem, start);
    const { name, at } = this.#declaration();
    this.expect('=');
    const number = this.integer(1, fieldNumberMax);
    const all = this.#optionList();
    const special = (word: string): OptionNode | undefined => all.findLast(({ name }) => name.join() === word);
    const jsonName = special('json_name')?.value;
    if (jsonName !== undefined && jsonName.kind !== 'string') this.refuse('json_name must be a string', at);
    const options = all.filter(({ name }) => name.join() !== 'default' && name.join() !== 'json_name');
    const field = { at, label, mapKey, number, oneof, options, default: special('default')?.value };
    const common = { ...field, jsonName: jsonName?.bytes.toString() };
    if (type.text === 'group' && this.next === '{') {
      if (!this.#isProto2 || !/^[A-Z]/.test(name)) this.refuse('a group needs proto2 and a capital first letter', at);
      const group = this.#message({ name, at, options: [] });
      return { ...common, name: name.toLowerCase(), type: { text: name, at }, group };
    }
    this.expect(';');
    return { ...common, name, type, group: undefined };
  }

  get #isProto2(): boolean {
    return (this.#file.syntax ?? 'proto2') === 'proto2';
  }

  #labelProblem(label: FieldNode['label'], isMap: boolean, inOneof: boolean): string | undefined {
    if (isMap && inOneof) return 'a oneof cannot contain a map';
    if (isMap || inOneof) return label === undefined ? undefined : `a map or a field of a oneof cannot be ${label}`;
    if (this.#isProto2)
      return label === undefined
        ? 'a field of proto2 begins with optional, required or repeated; for proto3, begin the file with syntax = "proto3";'
        : undefined;
    if (label === 'required') return 'only proto2 has required fields';
    return label === 'optional' && isEdition(this.#file.syntax) ? 'editions have no label optional' : undefined;
  }

  #enum(): EnumNode {
    const node: EnumNode = { ...this.#declaration(), values: [], reserved: [] };
    this.#block(node.options, () => {
      if (this.take('reserved')) node.reserved.push(this.#reserved(-enumNumberMax - 1, enumNumberMax));
      else {
        const declaration = this.#declaration();
        this.expect('=');
        const number = this.integer(-enumNumberMax - 1, enumNumberMax);
        node.values.push({ ...declaration, number, options: this.#optionList() });
        this.expect(';');
      }
    });
    if (node.values.length === 0) this.refuse(`the enum '${node.name}' has no values`, node.at);
    return node;
  }

  #service(): ServiceNode {
    const service: ServiceNode = { ...this.#declaration(), methods: [] };
    this.#block(service.options, () => {
      this.expect('rpc');
      const [declaration, input] = [this.#declaration(), this.#methodType()];
      this.expect('returns');
      service.methods.push({ ...declaration, input, output: this.#methodType() });
      if (!this.take(';')) this.#block(declaration.options, () => this.fail("'option'"));
    });
    return service;
  }

  #methodType(): MethodType {
    this.expect('(');
    const result = { stream: this.take('stream'), type: this.#typeName() };
    this.expect(')');
    return result;
  }

  #reserved(min: number, max: number): (RangeNode | string)[] {
    const items = this.#separated(() => {
      const { at } = this;
      if (this.atName && isEdition(this.#file.syntax)) return this.name();
      if (!this.atString) return this.#range(min, max);
      const name = this.bytes().toString();
      return /^[A-Za-z_]\w*$/.test(name) ? name : this.refuse('a reserved name must be a valid name', at);
    });
    this.expect(';');
    return items;
  }

  #range(min: number, max: number): RangeNode {
    const from = this.integer(min, max);
    return { from, to: this.take('to') ? (this.take('max') ? 'max' : this.integer(from, max)) : undefined };
  }

  #separated<T>(item: () => T): T[] {
    const items = [item()];
    while (this.take(',')) items.push(item());
    return items;
  }

  #optionStatement(options: OptionNode[]): boolean {
    if (!this.take('option')) return false;
    options.push(this.#option());
    this.expect(';');
    return true;
  }

  #optionList(): OptionNode[] {
    if (!this.take('[')) return [];
    const options = this.#separated(() => this.#option());
    this.expect(']');
    return options;
  }

  #option(): OptionNode {
    const { at } = this;
    const name: string[] = [];
    do {
      const isExtension = this.take('(');
      this.checkDepth(name.push(isExtension ? `(${this.dottedName()})` : this.name()));
      if (isExtension) this.expect(')');
    } while (this.take('.'));
    this.expect('=');
    return { name, value: this.value(name.length), at };
  }
}
